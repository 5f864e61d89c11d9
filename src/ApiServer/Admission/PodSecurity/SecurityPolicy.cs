using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>The levels of a namespace (pod-security-admission, api/helpers.go: PolicyToEvaluate).</summary>
internal readonly record struct SecurityPolicy(SecurityLevel Enforce, SecurityLevel Audit, SecurityLevel Warn)
{
    private const string Prefix = "pod-security.kubernetes.io/";

    private static readonly string[] Modes = ["enforce", "audit", "warn"];

    /// <summary>The levels of a namespace without labels.</summary>
    /// <exception cref="FormatException">A name or a value is unknown.</exception>
    public static SecurityPolicy OfDefaults(Dictionary<string, string> defaults)
    {
        var errors = new FieldFaults();
        Dictionary<string, string> given = defaults.Where(static pair => pair.Value.Length > 0).ToDictionary();
        SecurityLevel[] levels =
        [
            .. from mode in Modes
               let read = SecurityLevel.Read(given, mode, $"{mode}-version", errors)
               select new SecurityLevel(read.Level ?? SecurityLevel.Privileged, read.Minor ?? SecurityLevel.Latest),
        ];
        string? error = defaults.Keys.Except(Modes).Except(Modes.Select(static mode => $"{mode}-version"))
            .Select(static name => $"{name} is an unknown field")
            .Concat(errors.All.Select(static fault => fault.Message)).FirstOrDefault();
        return error is null
            ? new(levels[0], levels[1], levels[2])
            : throw new FormatException($"the PodSecurityConfiguration is invalid: defaults: {error}");
    }

    /// <summary>
    /// Applies a namespace's labels. An unknown level means restricted for enforcement, and otherwise privileged.
    /// </summary>
    /// <param name="errors">Receives what is wrong with them.</param>
    public SecurityPolicy With(Dictionary<string, string>? labels, FieldFaults? errors)
    {
        var enforce = SecurityLevel.Read(labels, Prefix + "enforce", Prefix + "enforce-version", errors);
        var audit = SecurityLevel.Read(labels, Prefix + "audit", Prefix + "audit-version", errors);
        var warn = SecurityLevel.Read(labels, Prefix + "warn", Prefix + "warn-version", errors);
        SecurityLevel enforced = Apply(Enforce, enforce, SecurityLevel.Restricted);
        bool warnsAsEnforced = warn.Level is null && enforce.Level > Warn.Strictness;
        return new(
            enforced,
            Apply(Audit, audit, SecurityLevel.Privileged),
            Apply(warnsAsEnforced ? enforced : Warn, warn, SecurityLevel.Privileged));
    }

    /// <summary>The restrictions that come from the labels, as in "enforce=baseline:latest".</summary>
    public string Describe(Dictionary<string, string>? labels) => string.Join(
        ", ",
        from mode in Modes.Zip([Enforce, Audit, Warn], static (name, level) => (Name: name, Level: level))
        where mode.Level.Strictness != SecurityLevel.Privileged && labels is not null
            && (labels.ContainsKey(Prefix + mode.Name) || labels.ContainsKey($"{Prefix}{mode.Name}-version"))
        select $"{mode.Name}={mode.Level}");

    private static SecurityLevel Apply(SecurityLevel initial, (int? Level, int? Minor) read, int ifUnknown) =>
        new(read.Level < 0 ? ifUnknown : read.Level ?? initial.Strictness, read.Minor ?? initial.Minor);
}
