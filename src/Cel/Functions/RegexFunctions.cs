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
        Operator("matches", [T.String, T.String, T.Bool], Matches, Prices.Matches) with { IsMember = true },
        Member("find", [T.String, T.String, T.String], Find, KubernetesPrices.Find),
        Member("findAll", [T.String, T.String, Library.Texts], FindAll, KubernetesPrices.Find),
        Member("findAll", [T.String, T.String, T.Int, Library.Texts], FindAll, KubernetesPrices.Find),
    ];

    private static Re2? PatternOf(Operands x, out string fault)
    {
        fault = "";
        x.Meter.Work(x.Prepared is null ? x[1].Size * ParseWork : 0);
        return x.Prepared as Re2 ?? (Re2.TryParse(x.Text(1), out Re2? pattern, out fault) ? pattern : null);
    }

    private static CelValue Matches(Operands x)
    {
        if (x.Values is not [CelString text, CelString])
        {
            return x.Prepared is null ? Unsupported("matches", x[0]) : CelError.NoOverload;
        }

        if (PatternOf(x, out string fault) is not { } pattern)
        {
            return new CelError(fault);
        }

        long steps = StepsLeft(x.Meter);
        bool isMatch = pattern.IsMatch(text.Value, ref steps);
        ChargeSteps(x.Meter, steps);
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
        if (PatternOf(x, out string fault) is not { } pattern)
        {
            return new CelError($"Illegal regex: {fault}");
        }

        string text = x.Text(0);
        List<CelValue> matches = [];
        for (int offset = 0, lastEnd = -1; offset <= text.Length && matches.Count != limit;)
        {
            long steps = StepsLeft(x.Meter);
            Range? found = pattern.Find(text, offset, ref steps);
            ChargeSteps(x.Meter, steps);
            if (found is not { End.Value: var end } match)
            {
                break;
            }

            if (end > lastEnd)
            {
                x.Meter.AllocateValues(1);
                matches.Add(new CelString(text[match]));
            }

            offset = end > offset ? end : offset + (offset < text.Length && char.IsHighSurrogate(text[offset]) ? 2 : 1);
            lastEnd = end;
        }

        return new CelList.Built(matches);
    }

    private static long StepsLeft(Meter meter) => meter.WorkLeft * StepsPerUnit;

    private static void ChargeSteps(Meter meter, long stepsLeft) =>
        meter.Work(meter.WorkLeft - (stepsLeft < 0 ? -1 : stepsLeft / StepsPerUnit));
}
