-- Functions for the expressions of the runbooks of UCP and DTR.

local functions = {}

-- Runbooks check all options in a precondition. Otherwise, a wrong option for a restore would stop the run only after the product was uninstalled.
functions.options_problem = func {
  summary = "options_problem(options, …) → why quorate refuses one of these options for the tools of UCP and DTR, or \"\"",
  call = function(...)
    for _, options in ipairs{ ... } do
      local _, why = lib.site_arguments{ options = options }
      if why then return why end
    end
    return ""
  end,
}

return functions
