-- The key file of a manager in an autolocked swarm (https://docs.docker.com/engine/swarm/swarm_manager_locking/).
--
-- The file is a PEM block with the node's private key. Its header `raft-dek` has the key of the Raft log. The unlock key encrypts
-- both. Sources: ca/keyreadwriter.go, manager/deks.go and manager/encryption in https://github.com/moby/swarmkit; seen on Docker
-- Engine 20.10.24 and 28.5.2.

local protobuf = library "common/protobuf"
local lib = {}

lib.path = "/swarm/certificates/swarm-node.key" -- below the root folder of the engine

-- The engine ignores this header, and drops it when it encrypts the key again.
local mark = "quorate: decrypted"

local not_encrypted, secretbox = 0, 1 -- MaybeEncryptedRecord.Algorithm in swarmkit's api/types.proto
local record_fields = { "number", "string", "string" } -- algorithm, data, nonce

-- The content of a MaybeEncryptedRecord, or nil if no key of the list opens it.
function lib.open_record(ctx, record, candidates)
  local algorithm, data, nonce = protobuf.decode(record, record_fields)
  if algorithm == not_encrypted and nonce == "" then return data end
  for _, key in ipairs(algorithm == secretbox and candidates or {}) do
    local content = ctx.open_secretbox(data, nonce, key)
    if content then return content end
  end
  return nil
end

-- Whether quorate has decrypted this text of a key file.
function lib.is_decrypted(text) return string.find(text, mark, 1, true) ~= nil end

-- Whether the text of a key file is encrypted; nil if it is not a key.
function lib.is_encrypted(text)
  if string.find(text, "ENCRYPTED", 1, true) then return true end
  if string.find(text, "PRIVATE KEY", 1, true) then return false end
  return nil
end

-- Reads the unlock key from a file on this machine, and masks it. The file can also have the whole output of `docker swarm
-- unlock-key`, a byte order mark, or UTF-16 from PowerShell. → the key as a secret, and its bytes; or nil and the reason
function lib.read_unlock_key(ctx, file)
  local text, why = ctx.text(file, 4096)
  if not text then return nil, why end
  local key, digits = string.match(string.gsub(text, "\0", ""), "(SWMKEY%-1%-([%w+/]+))")
  if not key then return nil, file .. " has no unlock key. An unlock key begins with SWMKEY-1-" end
  local secret, secret_why = ctx.secret(key)
  if not secret then return nil, secret_why end
  return secret, base64.decode(digits)
end

-- Without the right key, a stop would lock the swarm for good. Only a manager that works can compare it. `with`: node, key_file.
-- → the key, or nil and the reason. Without `key_file`, the function returns neither.
function lib.read_checked_key(ctx, with, is_manager)
  if not with.key_file then return nil, nil end
  local key, bytes_or_why = lib.read_unlock_key(ctx, with.key_file)
  if not key then return nil, bytes_or_why end
  if not is_manager then return key, nil end
  local got = ctx.docker(with.node):get("/swarm/unlockkey", { timeout = 20 })
  if not got.ok then return nil, with.node .. ": " .. library "swarm".request_text("GET /swarm/unlockkey", got) end
  -- Without autolock, the key is empty (seen on Docker Engine 20.10.24).
  if got.body.UnlockKey == "" then return key, nil end
  local digits = string.match(got.body.UnlockKey or "", "^SWMKEY%-1%-(.+)")
  if not digits then return nil, with.node .. " returned no unlock key that quorate can compare with " .. with.key_file end
  if base64.decode(digits) == bytes_or_why then return key, nil end
  return nil, with.key_file .. " does not have the unlock key of this swarm. To print the key: docker swarm unlock-key -q"
end

-- → { der, box, nonce }, or nil and why quorate does not know the format
local function parse(text)
  local kind, body = string.match(text, "^%-%-%-%-%-BEGIN ([%u ]+)%-%-%-%-%-\n(.-)%-%-%-%-%-END ")
  if kind ~= "ENCRYPTED PRIVATE KEY" then return nil, "it is not an encrypted PKCS #8 key" end
  local head, digits = string.match(body, "^(.-\n)\n([%w+/=\n]+)$")
  local record
  for name, value in string.gmatch(head or "", "([^:\n]*):? *([^\n]*)\n") do
    if name == "raft-dek" then
      record = string.find(value, "^[%w+/=]+$") and { protobuf.decode(base64.decode(value), record_fields) }
    elseif name == "raft-dek-pending" or name == "raft-dek-needs-rotation" then
      -- The engine would finish the rotation, and write the new key to its disk without encryption.
      return nil, "the engine has not finished the rotation of the key of its Raft log"
    elseif name ~= "kek-version" then
      return nil, "it has the unknown header " .. name
    end
  end
  if not record or #record == 0 then return nil, "it has no key for a Raft log" end
  if record[1] ~= secretbox or record[2] == "" or record[3] == "" then
    return nil, "the key of its Raft log is not in a secretbox, as in FIPS mode"
  end
  return { der = base64.decode(digits), box = record[2], nonce = record[3] }
end

-- The keys of the Raft log in the text of a key file, as a list. During a rotation, the log has entries of two keys. Without
-- autolock, the headers are not encrypted. `unlock_key`: its bytes, or nil.
function lib.read_log_keys(ctx, text, unlock_key)
  local r = list{}
  for _, header in ipairs{ "raft%-dek", "raft%-dek%-pending" } do
    local digits = string.match(text, "\n" .. header .. ": *([%w+/]+=?=?)\n")
    local record = digits and #digits % 4 == 0 and base64.decode(digits)
    r[#r + 1] = record and lib.open_record(ctx, record, list{ unlock_key }) or nil
  end
  return r
end

function lib.is_rotating(text) return string.find(text, "\nraft%-dek%-[%l-]+:") ~= nil end

-- Decrypts the text of a key file. `owner` names this file in messages. → the text of the plain file, or nil and the reason
--
-- With `kek-version: 0`, the unlock key in the Raft log counts as newer. So the engine encrypts the file again as soon as it has
-- a leader (compareKEKs in manager/deks.go).
function lib.decrypt(ctx, text, owner, key_file)
  local secret, unlock_key = lib.read_unlock_key(ctx, key_file)
  if not secret then return nil, unlock_key end
  local parts, why = parse(text)
  if not parts then
    return nil, "quorate cannot decrypt the key of " .. owner .. ", because " .. why .. ". Use another manager or a backup"
  end
  local der, dek, is_wrong
  der, why, is_wrong = ctx.decrypt_pkcs8(parts.der, unlock_key)
  if der then dek, why = ctx.open_secretbox(parts.box, parts.nonce, unlock_key) end
  if is_wrong then
    return nil, "the key in " .. key_file .. " does not unlock " .. owner ..
      ". If the key was rotated, try the newer or the earlier key. A working swarm prints its key: docker swarm unlock-key -q"
  end
  if not dek then return nil, "quorate cannot decrypt the key of " .. owner .. ": " .. why end
  local lines = ""
  for at = 1, #der, 48 do lines = lines .. base64.encode(string.sub(der, at, at + 47)) .. "\n" end
  return "-----BEGIN PRIVATE KEY-----\nkek-version: 0\n" .. mark .. "\nraft-dek: " ..
    base64.encode("\x12" .. string.char(#dek) .. dek) .. "\n\n" .. lines .. "-----END PRIVATE KEY-----\n"
end

return lib
