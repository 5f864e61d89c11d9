using Keelson.Base.Codec;
using Keelson.Hosting.Local;

namespace Keelson.Cli.Commands;

/// <summary>Turns a command line for kube-apiserver into one for <c>keelson apiserver</c>.</summary>
internal static class KubeApiServerLine
{
    public const string ProgramName = "kube-apiserver";

    /// <summary>Where kube-apiserver's defaults are not Keelson's; each with the flag that makes it needless.</summary>
    private static readonly (string Name, string Value, string? Unless)[] Defaults =
    [
        ("allow-privileged", "false", null),
        ("authorization-mode", "AlwaysAllow", "authorization-config"),
        ("bind-address", "0.0.0.0", null),
        ("cert-dir", "/var/run/kubernetes", "tls-cert-file"),
        ("enable-bootstrap-token-auth", "false", null),
        ("history-retention", RetentionFlags.Off, null),
        ("kubelet-insecure-tls", "true", "kubelet-certificate-authority"),
        ("kubelet-preferred-address-types", "Hostname,InternalDNS,InternalIP,ExternalDNS,ExternalIP", null),
        ("service-cluster-ip-range", "10.0.0.0/24", null),
    ];

    /// <summary>
    /// Reads the flags as Go's pflag does, and adds kube-apiserver's defaults. Lists add up, and of other flags the
    /// last one counts. An empty value is the same as none.
    /// </summary>
    /// <exception cref="FormatException">A flag is unknown, malformed or refused.</exception>
    public static string[] Translate(string[] arguments)
    {
        var known = ApiServerCommand.Create().Options.ToDictionary(static flag => flag.Name[2..]);
        List<(string Name, string Value)> flags = [];
        for (var left = new Queue<string>(arguments); left.Count > 0;)
        {
            if (TrySkipUnused(left))
            {
                continue;
            }

            string name = NameOf(left.Peek());
            if (name is "h" or "help")
            {
                return [ApiServerCommand.Name, "--help"];
            }

            Option option = known.GetValueOrDefault(name) ?? throw new FormatException(name.Length > 0
                ? $"unknown flag: --{name}"
                : $"{ProgramName} takes only flags, not \"{left.Peek()}\"");
            flags.RemoveAll(flag => flag.Name == name && option is not Option<string[]>);
            flags.Add((name, Take(left, isSwitch: option is Option<bool> or Option<bool?>)));
        }

        flags.RemoveAll(static flag => flag.Value.Length == 0);
        flags.AddRange(FindDefaults(flags.ToLookup(static flag => flag.Name, static flag => flag.Value)));
        return [ApiServerCommand.Name, .. flags.Select(static flag => $"--{flag.Name}={flag.Value}")];
    }

    /// <summary>For <c>keelson apiserver</c>, which keeps its own syntax and defaults.</summary>
    /// <exception cref="FormatException">A flag is refused.</exception>
    public static string[] WithoutUnused(string[] arguments)
    {
        List<string> kept = [];
        for (var left = new Queue<string>(arguments); left.Count > 0;)
        {
            if (!TrySkipUnused(left))
            {
                kept.Add(left.Dequeue());
            }
        }

        return [.. kept];
    }

    private static IEnumerable<(string Name, string Value)> FindDefaults(ILookup<string, string> given)
    {
        foreach ((string name, string value, string? unless) in Defaults)
        {
            if (!given.Contains(name) && !given.Contains(unless ?? name))
            {
                yield return (name, value);
            }
        }

        if (!FlagSet.Split(given["enable-admission-plugins"]).Contains("NodeRestriction"))
        {
            yield return ("disable-admission-plugins", "NodeRestriction");
        }

        if (!given.Contains("advertise-address") && given["bind-address"].All(static any => any is "0.0.0.0" or "::"))
        {
            yield return ("advertise-address", AddressChoice.FindDefault());
        }
    }

    private static bool TrySkipUnused(Queue<string> left)
    {
        string name = NameOf(left.Peek());
        if (!UnusedApiFlags.Has(name))
        {
            return false;
        }

        string? refusal = UnusedApiFlags.FindRefusal(name, Take(left, UnusedApiFlags.IsSwitch(name)));
        return refusal is null ? true : throw new FormatException(refusal);
    }

    /// <summary>Empty if the word is no flag.</summary>
    private static string NameOf(string word) => word switch
    {
        ['-', '-', .. var rest] => rest.Split('=')[0].Replace('_', '-'),
        ['-', var letter, ..] => $"{letter}",
        _ => "",
    };

    /// <summary>Removes the next flag, and returns its value. A switch has one only after an equals sign.</summary>
    private static string Take(Queue<string> left, bool isSwitch)
    {
        string word = left.Dequeue();
        string value = word.Split('=', 2) is [_, var attached] ? attached
            : isSwitch ? "true"
            : word is ['-', not '-', _, ..] ? word[2..]
            : left.TryDequeue(out string? next) ? next
            : throw new FormatException($"flag needs an argument: {word}");
        return !isSwitch ? value : GoBoolean.Parse(value) switch
        {
            true => "true",
            false => "false",
            null => throw new FormatException($"--{NameOf(word)} takes true or false, not \"{value}\""),
        };
    }
}
