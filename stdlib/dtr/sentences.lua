-- Parts of titles and messages that several runbooks share.

local sentences = {}

sentences.describe_node = func {
  summary = "describe_node(replica) → the `node` of a replica in a list, or \"an unknown node\"",
  call = function(replica) return replica.node or "an unknown node" end,
}

sentences.describe_even_number = func {
  summary = "describe_even_number(n) → a sentence that says why the even number n of replicas is not useful",
  call = function(n)
    return "An even number of replicas (" .. n .. ") tolerates no more failures than the odd number below it (" .. n - 1 .. ")."
  end,
}

return sentences
