using Keelson.Cel.Costs;
using Keelson.Objects.Rules;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>CEL's matches, and Kubernetes' find and findAll (apiserver, pkg/cel/library/regex.go).</summary>
internal static class RegexFunctions
{
    /// <summary>
    /// Within the cost limit a search can take 40 steps per unit of cost; that must stay within the work limit.
    /// </summary>
    private const int StepsPerUnit = 2;
    private const int ParseWork = 64;

    public static IEnumerable<Overload> All() =>
    [
        Operator("matches", [T.String, T.String, T.Bool], Matches),
        Operator("matches", [T.String, T.String, T.Bool], Matches, CallCosts.Matches) with { IsMember = true },
        Member("find", [T.String, T.String, T.String], Find, KubernetesCosts.Find),
        Member("findAll", [T.String, T.String, Library.Texts], FindAll, KubernetesCosts.Find),
        Member("findAll", [T.String, T.String, T.Int, Library.Texts], FindAll, KubernetesCosts.Find),
    ];

    private static Re2? PatternOf(Operands x, out string error)
    {
        error = "";
        x.Tracker.Work(x.Prepared is null ? x[1].Size * ParseWork : 0);
        return x.Prepared as Re2 ?? (Re2.TryParse(x.Text(1), out Re2? pattern, out error) ? pattern : null);
    }

    private static CelValue Matches(Operands x)
    {
        if (x.Values is not [CelString text, CelString])
        {
            return x.Prepared is null ? Unsupported("matches", x[0]) : CelError.NoOverload;
        }

        if (PatternOf(x, out string error) is not { } pattern)
        {
            return new CelError(error);
        }

        long steps = StepsLeft(x.Tracker);
        bool isMatch = pattern.IsMatch(text.Value, ref steps);
        ChargeSteps(x.Tracker, steps);
        return CelBool.Of(isMatch);
    }

    private static CelValue Find(Operands x) => FindAll(x, 1) switch
    {
        CelList found => found.Count == 0 ? CelString.Empty : found[0],
        var error => error,
    };

    private static CelValue FindAll(Operands x) => FindAll(x, x.Count == 3 ? x.Int(2) : -1);

    /// <summary>An empty match right after another match does not count.</summary>
    private static CelValue FindAll(Operands x, long limit)
    {
        if (PatternOf(x, out string error) is not { } pattern)
        {
            return new CelError($"Illegal regex: {error}");
        }

        string text = x.Text(0);
        List<CelValue> matches = [];
        for (int offset = 0, lastEnd = -1; offset <= text.Length && matches.Count != limit;)
        {
            long steps = StepsLeft(x.Tracker);
            Range? found = pattern.Find(text, offset, ref steps);
            ChargeSteps(x.Tracker, steps);
            if (found is not { End.Value: var end } match)
            {
                break;
            }

            if (end > lastEnd)
            {
                x.Tracker.AllocateValues(1);
                matches.Add(new CelString(text[match]));
            }

            offset = end > offset ? end : offset + (offset < text.Length && char.IsHighSurrogate(text[offset]) ? 2 : 1);
            lastEnd = end;
        }

        return new CelList.Built(matches);
    }

    private static long StepsLeft(CostTracker tracker) => tracker.WorkLeft * StepsPerUnit;

    private static void ChargeSteps(CostTracker tracker, long stepsLeft) =>
        tracker.Work(tracker.WorkLeft - (stepsLeft < 0 ? -1 : stepsLeft / StepsPerUnit));
}
