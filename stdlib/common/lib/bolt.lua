-- Finds values in a file of the database Bolt on a little-endian machine (page.go of https://github.com/boltdb/bolt).
-- `read(offset, length)` returns bytes of the file, and fewer after an error.

local lib = {}

local magic, header, element = 0xED0CDAED, 16, 16 -- the sizes are in bytes
local branch_page, leaf_page = 1, 2
local deepest, largest = 16, 4 << 20 -- limits for a damaged file

local function number(read, offset, length)
  local n, bytes = 0, read(offset, length)
  for i = #bytes, 1, -1 do n = n << 8 | string.byte(bytes, i) end
  return n
end

-- → the offset and the length of a value in the tree whose root page begins at `page`, or nil
local function search(read, page_size, page, key)
  for _ = 1, deepest do
    local kind, child = number(read, page + 8, 2), nil
    if kind ~= branch_page and kind ~= leaf_page then return nil end
    for i = 0, number(read, page + 10, 2) - 1 do
      local at = page + header + i * element
      local fields = kind == leaf_page and at + 4 or at -- the position of the key, its length, and the value's length or page
      local key_at = at + number(read, fields, 4)
      local own = read(key_at, math.min(number(read, fields + 4, 4), #key + 1))
      if own > key then break end
      if kind == leaf_page and own == key then return key_at + #key, number(read, fields + 8, 4) end
      child = kind == branch_page and number(read, fields + 8, 4)
    end
    if not child then return nil end
    page = child * page_size
  end
end

-- The value at a path of buckets that ends with a key, or nil.
function lib.get(read, path)
  if number(read, header, 4) ~= magic then return nil end
  local page_size = number(read, header + 8, 4)
  local function transaction(meta) return number(read, meta + header + 48, 8) end
  local at, length = (transaction(page_size) > transaction(0) and page_size or 0) + header + 16, nil
  for _, key in ipairs(path) do
    local root = number(read, at, 4) -- a small bucket has its page right after its header
    at, length = search(read, page_size, root == 0 and at + 16 or root * page_size, key)
    if not at or length > largest then return nil end
  end
  local value = read(at, length)
  return #value == length and value or nil
end

return lib
