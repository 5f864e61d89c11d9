using System.Reflection;
using System.Text.RegularExpressions;

namespace Keelson.Cli.Tests.Manual;

/// <summary>
/// Goal: a number in a page equals the constant, or the default of the option, that a comment after it names.
/// </summary>
public sealed partial class LimitTests
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    /// <summary>In bytes, or in seconds.</summary>
    private static readonly Dictionary<string, decimal> Units = new()
    {
        ["KiB"] = 1 << 10,
        ["MiB"] = 1 << 20,
        ["GiB"] = 1 << 30,
        ["ms"] = 0.001m,
        ["minutes"] = 60,
        ["hours"] = 3600,
        ["days"] = 86_400,
    };

    private static readonly ILookup<string, Type> Types = Directory
        .EnumerateFiles(AppContext.BaseDirectory, "Keelson.*.dll")
        .Select(static path => Path.GetFileNameWithoutExtension(path))
        .Where(static name => !name.StartsWith("Keelson.Samples.", StringComparison.Ordinal))
        .Select(Assembly.Load).Append(typeof(Program).Assembly)
        .SelectMany(static assembly => assembly.GetTypes())
        .ToLookup(static type => type.Name.Split('`')[0]);

    [Test]
    public void Limits_InPages_AreThoseOfTheCode()
    {
        Assert.That(ManualPage.All.SelectMany(static page => Limit().Matches(page.Text)), Is.Not.Empty);
        Assert.That(
            ManualPage.AllWithReadmes
                .SelectMany(static page => Errors(page.Text).Select(error => $"{page.Name}: {error}")),
            Is.Empty);
    }

    [TestCase("64 MiB<!--StoreOptions.WaitingBytesMax-->", true)]
    [TestCase("64 KiB<!--StoreOptions.WaitingBytesMax-->", false)]
    [TestCase("64 MiB<!--StoreOptions.Missing-->", false)]
    [TestCase("a lot<!--StoreOptions.WaitingBytesMax-->", false)]
    [TestCase("15\ns<!--StoreLockOptions.TimeToLive-->", true)]
    [TestCase("15 minutes<!--StoreLockOptions.TimeToLive-->", false)]
    [TestCase("50 ms<!--PeerOptions.RetryMin-->", true)]
    [TestCase("50 s<!--PeerOptions.RetryMin-->", false)]
    [TestCase("UDP 8472<!--RouteSettings.Port-->", true)]
    [TestCase("UDP 4789<!--RouteSettings.Port-->", false)]
    [TestCase("500<!--DeclaredIndex.KeysMax-->", true)]
    [TestCase("501<!--DeclaredIndex.KeysMax-->", false)]
    public void Limit_Sample_IsJudged(string text, bool isRight) =>
        Assert.That(Errors(text), isRight ? Is.Empty : Is.Not.Empty);

    private static IEnumerable<string> Errors(string text) =>
        from match in Limit().Matches(text)
        let values = ValuesOf(match.Groups["type"].Value, match.Groups["member"].Value).ToList()
        where values.Count != 1 || values[0] != Stated(match)
        select $"{match.Value}, but the code has [{string.Join(", ", values)}]";

    private static decimal? Stated(Match match) => match.Groups["number"] is { Success: true } number
        ? decimal.Parse(number.Value, CultureInfo.InvariantCulture)
            * Units.GetValueOrDefault(match.Groups["unit"].Value, 1)
        : null;

    private static IEnumerable<decimal> ValuesOf(string type, string name) =>
        Types[type].SelectMany(each => each.GetMember(name, Any)).Select(Read).Select(value => value switch
        {
            TimeSpan time => (decimal)time.Ticks / TimeSpan.TicksPerSecond,
            _ => Convert.ToDecimal(value, CultureInfo.InvariantCulture)
                / (name.Contains("Milliseconds", StringComparison.Ordinal) ? 1000 : 1),
        });

    /// <summary>A constant, or the default of a positional record's parameter or of a property.</summary>
    private static object? Read(MemberInfo member) => member is FieldInfo field
        ? ValueOf(field)
        : member.DeclaringType!.GetConstructors().SelectMany(static constructor => constructor.GetParameters())
            .FirstOrDefault(parameter => parameter.Name == member.Name && parameter.HasDefaultValue)?.DefaultValue
            ?? ValueOf((PropertyInfo)member);

    private static object? ValueOf(PropertyInfo property) => property.GetValue(
        property.GetMethod!.IsStatic ? null : Activator.CreateInstance(property.DeclaringType!, nonPublic: true));

    /// <summary>The constant of a generic type can only be read from the metadata.</summary>
    private static object? ValueOf(FieldInfo field) =>
        field.IsLiteral ? field.GetRawConstantValue() : field.GetValue(null);

    [GeneratedRegex(@"(?:(?<number>\d[\d,]*)(?:\s+(?<unit>\w+))?)?<!--(?<type>\w+)\.(?<member>\w+)-->")]
    private static partial Regex Limit();
}
