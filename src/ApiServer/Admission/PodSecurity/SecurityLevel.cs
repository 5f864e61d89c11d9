using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>A Pod Security Standard as of a version of Kubernetes (pod-security-admission, api/helpers.go).</summary>
/// <param name="Strictness">Privileged, baseline or restricted.</param>
/// <param name="Minor">The x of the policy's version 1.x.</param>
internal readonly record struct SecurityLevel(int Strictness, int Minor)
{
    public const int Privileged = 0;
    public const int Restricted = 2;

    public const int Latest = int.MaxValue;

    private static readonly string[] Names = ["privileged", "baseline", "restricted"];

    public override string ToString() => $"{Names[Strictness]}:{(Minor == Latest ? "latest" : $"v1.{Minor}")}";

    /// <summary>Null for a missing label; a negative level is unknown.</summary>
    public static (int? Level, int? Minor) Read(
        Dictionary<string, string>? labels, string levelLabel, string versionLabel, FieldFaults? errors)
    {
        static FieldPath Field(string label) => FieldPath.Of("metadata", "labels").Key(label);
        (string? level, string? version) =
            (labels?.GetValueOrDefault(levelLabel), labels?.GetValueOrDefault(versionLabel));
        int? strictness = level is null ? null : Array.IndexOf(Names, level);
        if (strictness < 0)
        {
            errors?.Invalid(Field(levelLabel), level, $"must be one of {string.Join(", ", Names)}");
        }

        if (version is ['v', '1', '.', .. var digits] and not [_, _, _, '0', _, ..]
            && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int minor))
        {
            return (strictness, minor);
        }

        if (version is not (null or "latest"))
        {
            errors?.Invalid(Field(versionLabel), version, "must be \"latest\" or \"v1.x\"");
        }

        return (strictness, version is null ? null : Latest);
    }
}
