using System.Text;
using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Types;
using Keelson.Cel.Values;
using Keelson.Fuzz.Driver;
using Keelson.Objects.Patches;

namespace Keelson.Fuzz.Targets;

/// <summary>
/// Expressions in CEL, with the regular expressions, URLs and other texts that their functions parse.
/// </summary>
internal sealed class CelTarget : FuzzTarget
{
    private static readonly CelEnvironment Environment = CelEnvironment.ForStored.WithBind().With("d", CelType.Dyn);

    private static readonly DocumentNode Document =
        DocumentNode.Parse("""{"a":[1,2.5,"x😀",null,{"b":true}],"s":"text"}"""u8);

    private static readonly string[] Samples =
    [
        "d.a[0] + 2 * -3 % 4 < 0x1F && !(1.5e3 >= 2u) ? d.?s.orValue('') != \"\" : has(d.a[4].b) || 'a' in d",
        @"r'\d' + '''a\n\u00e9''' + string(b'\x41\101') // the rest",
        "[?d.a[?7], dyn(1)].map(x, x > 0, [x]).flatten().sortBy(x, -x).slice(0, 1).exists_one(i, x, i == x)",
        "{'k': d.s}.transformMapEntry(k, v, {v: k}).all(k, cel.bind(n, size(k), d[?k].optMap(m, n).hasValue()))",
        @"d.s.findAll('(?i)^[[:alpha:]\\pL-]{1,3}?|(?P<n>\\x{41}\\b.*)$', 2).join().replace('', d.a[2], 3).split('x')",
        "'%s %.2f %e %x'.format([d.a, 1.0, 2.0, d.s]).substring(1, 9).lastIndexOf(d.a[2].charAt(1), 3)",
        "(timestamp('2024-02-29T23:59:58.5+01:00') - duration('1h2.5s')).getDayOfWeek('-05:30')",
        "[url('https://u:p@[::1]:8/a%20b?c=d&e#f').getQuery().size(), quantity('1.5Gi').add(2).asInteger()]",
        "cidr('2001:db8::/32').masked().containsIP('10.0.0.1')",
        "semver('v1.02', true).isLessThan(semver('1.2.3-a.1+b'))",
        "format.datetime().validate('2020-01-01T00:00:00Z').hasValue() || .int == type(int(double('1e3')))",
    ];

    public override string Name => "cel";

    public override int SmokeInputs => 5000;

    /// <summary>A few characters can ask for a long list or a large pattern; the limit of work bounds those.</summary>
    public override long AllocatedBytesMax(FuzzInput input) => 4 * CelProgram.WorkMax;

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        CelCompilation compilation = Environment.Compile(Encoding.UTF8.GetString(input.Parts[0]));
        FuzzViolationException.Require(
            compilation.Program is null == compilation.Errors.Count > 0, "no error or program");
        compilation.Program?.EstimateCost();
        compilation.Program?.Evaluate(new CelBindings().Set("d", CelDocument.Wrap(Document)), new CelBudget(0));
        return compilation.Program is not null;
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(static sample => new FuzzInput(Encoding.UTF8.GetBytes(sample)))];
}
