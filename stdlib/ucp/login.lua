-- Source: https://github.com/docker/docs/blob/24726c2cd194135e4cf25b4ad069261be85bc645/ee/ucp/user-access/cli.md
local options = { "url", "username", "password", "timeout", "ca", "cert", "key", "insecure" }

local function check(spec)
  if type(spec) ~= "table" then
    error('ctx.login takes a table, such as ctx.login{ url = "https://…", username = …, password = … }', 0)
  end
  for name in pairs(spec) do
    if not contains(options, name) then
      error(("ctx.login: unknown option '%s'. Accepted: %s"):format(name, table.concat(options, ", ")), 0)
    end
  end
  if type(spec.url) ~= "string" or not spec.url:find("^https://%S*$") then
    error("ctx.login: url must begin with https:// and must not contain spaces", 0)
  end
  if not spec.username or not spec.password then error("ctx.login: the options username and password are required", 0) end
end

return func {
  summary = "login(ctx, {url, username, password, timeout, ca, cert, key, insecure}) → {ok, token, status, message, failure}",
  description = "Logs in to UCP. The token is a secret. Probes can log in, too. ctx.login{…} calls this function.",
  call = function(ctx, spec)
    check(spec)
    local answer = ctx.http{
      method = "POST", reads = true, url = spec.url .. "/auth/login",
        body = { username = spec.username, password = spec.password },
      timeout = spec.timeout, ca = spec.ca, cert = spec.cert, key = spec.key, insecure = spec.insecure,
    }
    local token = answer.status == 200 and type(answer.body) == "table" and answer.body.auth_token
    answer.body, answer.ok = nil, type(token) == "string"
    if answer.ok then
      local why
      answer.token, why = ctx.secret(token)
      if not answer.token then error("ctx.login: quorate cannot use the token: " .. why, 0) end
    elseif answer.status == 200 then
      answer.message = "the answer has no auth_token. Is this the URL of UCP?"
    end
    return answer
  end,
}
