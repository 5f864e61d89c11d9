using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>
/// semver('1.2.3-rc.1') and its functions (semver.org, 2.0.0; apiserver, pkg/cel/library/semverlib.go).
/// </summary>
internal sealed class CelSemver(ulong[] numbers, string[] prerelease) : CelValue
{
    private static readonly T Self = T.Object("kubernetes.Semver");
    private static readonly string[] PartNames = ["major", "minor", "patch"];

    public override T Type => Self;

    private ulong[] Numbers => numbers;

    private string[] Prerelease => prerelease;

    public static IEnumerable<Overload> Functions() =>
    [
        Global("semver", [T.String, Self], Parse, KubernetesCosts.Parse),
        Global("semver", [T.String, T.Bool, Self], Parse, KubernetesCosts.Parse),
        Global("isSemver", [T.String, T.Bool], static x => CelBool.Of(Parse(x) is CelSemver), KubernetesCosts.Parse),
        Global("isSemver", [T.String, T.Bool, T.Bool], static x => CelBool.Of(Parse(x) is CelSemver),
            KubernetesCosts.Parse),
        Member("isGreaterThan", [Self, Self, T.Bool], static x => CelBool.Of(Compare(x) > 0)),
        Member("isLessThan", [Self, Self, T.Bool], static x => CelBool.Of(Compare(x) < 0)),
        Member("compareTo", [Self, Self, T.Int], static x => new CelInt(Compare(x))),
        .. PartNames.Select(static (name, index) =>
            Member(name, [Self, T.Int], x => new CelInt(unchecked((long)x.As<CelSemver>(0).Numbers[index])))),
    ];

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelSemver version && CompareTo(version, tracker) == 0;

    private static int Compare(Operands x) => x.As<CelSemver>(0).CompareTo(x.As<CelSemver>(1), x.Tracker);

    private static bool IsNumber(string part) => part.All(char.IsAsciiDigit);

    private static CelValue Parse(Operands x)
    {
        string text = x.Text(0);
        x.Tracker.AllocateValues(text.AsSpan().Count('.'));
        if (x.Count == 1 || x[1] == CelBool.False)
        {
            return Parse(text);
        }

        // Normalized: without a "v" and leading zeros, and with three numbers.
        string[] parts = [.. text[(text.StartsWith('v') ? 1 : 0)..].Split('.', 3).Select(static part =>
            part.Length < 2 ? part : part.TrimStart('0') is [>= '0' and <= '9', ..] rest ? rest
                : $"0{part.TrimStart('0')}")];
        return parts.Length < 3 && parts[^1].AsSpan().ContainsAny('+', '-')
            ? new CelError("short version cannot contain PreRelease/Build meta data")
            : Parse(string.Join('.', parts.Concat(["0", "0"]).Take(3)));
    }

    public static CelValue Parse(string text)
    {
        if (text.Split('.', 3) is not [var major, var minor, var rest])
        {
            return new CelError(text.Length == 0 ? "Version string empty" : "No Major.Minor.Patch elements found");
        }

        string[] built = rest.Split('+', 2);
        string[] released = built[0].Split('-', 2);
        string[] numbers = [major, minor, released[0]];
        string[] prerelease = released.Length > 1 ? released[1].Split('.') : [];
        string? error = numbers.Zip(PartNames, ValidateNumber).Concat(prerelease.Select(ValidatePrerelease))
            .Concat((built.Length > 1 ? built[1].Split('.') : [])
                .Select(static part => ValidateWord(part, "Build meta data", "build meta data")))
            .FirstOrDefault(static error => error is not null);
        return error is null
            ? new CelSemver(
                [.. numbers.Select(static part => ulong.Parse(part, CultureInfo.InvariantCulture))], prerelease)
            : new CelError(error);
    }

    private static string? ValidateNumber(string part, string name) =>
        !IsNumber(part) ? $"Invalid character(s) found in {name} number {GoStrings.Quote(part)}"
        : part is ['0', _, ..]
            ? $"{char.ToUpperInvariant(name[0])}{name[1..]} number must not contain leading zeroes \"{part}\""
        : ulong.TryParse(part, CultureInfo.InvariantCulture, out _) ? null
        : $"strconv.ParseUint: parsing \"{part}\": {(part.Length == 0 ? "invalid syntax" : "value out of range")}";

    private static string? ValidatePrerelease(string part) =>
        part.Length == 0 || !IsNumber(part) ? ValidateWord(part, "Prerelease", "prerelease")
        : part is ['0', _, ..] ? $"Numeric PreRelease version must not contain leading zeroes \"{part}\""
        : ValidateNumber(part, "prerelease");

    private static string? ValidateWord(string part, string title, string name) => part.Length == 0
            ? $"{title} is empty"
        : part.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '-') ? null
        : $"Invalid character(s) found in {name} {GoStrings.Quote(part)}";

    private static int CompareParts(string left, string right) => (IsNumber(left), IsNumber(right)) switch
    {
        (true, true) when left.Length != right.Length => left.Length - right.Length,
        (true, false) => -1,
        (false, true) => 1,
        _ => string.CompareOrdinal(left, right),
    };

    private int CompareTo(CelSemver other, CostTracker tracker)
    {
        tracker.Work(prerelease.Concat(other.Prerelease).Sum(static part => 1L + part.Length));
        int lengths = prerelease.Length - other.Prerelease.Length;
        return Math.Sign(numbers.Zip(other.Numbers, static (left, right) => left.CompareTo(right))
            .Concat(prerelease.Zip(other.Prerelease, CompareParts))
            .Append(prerelease.Length == 0 || other.Prerelease.Length == 0 ? -lengths : lengths)
            .FirstOrDefault(static order => order != 0));
    }
}
