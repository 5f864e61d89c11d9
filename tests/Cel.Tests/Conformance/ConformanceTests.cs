using System.Globalization;
using System.Text.RegularExpressions;

namespace Keelson.Cel.Tests.Conformance;

/// <summary>
/// Goal: CEL's public conformance cases pass, as far as Kubernetes has what they use. KEELSON_CEL_CASES names the
/// folder tests/simple/testdata of github.com/google/cel-spec.
/// </summary>
[Category("System")]
public sealed partial class ConformanceTests
{
    private const string Variable = "KEELSON_CEL_CASES";

    [TestCase("basic")]
    [TestCase("bindings_ext")]
    [TestCase("comparisons")]
    [TestCase("conversions")]
    [TestCase("fields")]
    [TestCase("fp_math")]
    [TestCase("integer_math")]
    [TestCase("lists")]
    [TestCase("logic")]
    [TestCase("macros")]
    [TestCase("macros2")]
    [TestCase("network_ext")]
    [TestCase("optionals")]
    [TestCase("parse")]
    [TestCase("plumbing")]
    [TestCase("string")]
    [TestCase("string_ext")]
    [TestCase("timestamps")]
    public void Cases_OfAFile_GiveWhatTheyExpect(string file)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } folder)
        {
            Assert.Ignore($"{Variable} does not name the folder with CEL's conformance cases");
            return;
        }

        (string Name, string? Outcome)[] outcomes =
        [
            .. from section in TextMessage.Parse(File.ReadAllText(Path.Combine(folder, $"{file}.textproto")))
                .All("section")
               from test in section.All("test")
               let name = $"{file}/{section["name"]!.Text}/{test["name"]!.Text}"
               select (name, Run(test)),
        ];
        string[] known = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Conformance", "differences.txt"));
        TestContext.Out.WriteLine(
            $"{file}: {outcomes.Count(static outcome => outcome.Outcome is "")} pass, "
            + $"{outcomes.Count(static outcome => outcome.Outcome is not (null or ""))} differ, "
            + $"{outcomes.Count(static outcome => outcome.Outcome is null)} do not apply");
        Assert.That(outcomes.Any(static outcome => outcome.Outcome is ""));
        string[] surprises =
        [
            .. outcomes.Where(entry => entry.Outcome is { } outcome && outcome.Length > 0 != known.Contains(entry.Name))
                .Select(static entry => $"{entry.Name}: {(entry.Outcome is "" ? "passes now" : entry.Outcome)}"),
        ];
        Assert.That(surprises, Is.Empty, string.Join('\n', surprises));
    }

    /// <returns>Empty if it passes; null if it needs what Kubernetes does not have.</returns>
    private static string? Run(TextMessage test)
    {
        string source = test["expr"]!.Text;
        CelValue? expected = test["eval_error"] is not null ? CelError.NoOverload
            : (test["value"] ?? test["typed_result"]?["result"]) is { } value ? ValueOf(value)
            : CelBool.True;
        CelEnvironment environment = CelEnvironment.ForStored.WithBind();
        var bindings = new CelBindings();
        foreach (TextMessage declared in test.All("type_env"))
        {
            environment = environment.With(declared["name"]!.Text, CelType.Dyn);
        }

        foreach (TextMessage binding in test.All("bindings"))
        {
            CelValue? bound = ValueOf(binding["value"]!["value"]!);
            if (bound is null)
            {
                expected = null;
            }

            environment = environment.With(binding["key"]!.Text, CelType.Dyn);
            bindings.Set(binding["key"]!.Text, bound ?? CelNull.Instance);
        }

        CelCompilation compiled = environment.Compile(source);
        CelValue result = compiled.Program?.Evaluate(bindings, new CelBudget(0)).Value ?? new CelError(compiled.Error);

        // Kubernetes always checks types, and refuses lists and maps of mixed ones.
        bool isRefused = compiled.Program is null
            && (test["disable_check"] is not null
                || compiled.Error.Contains("expected type '", StringComparison.Ordinal));
        return expected is null || test["container"] is not null || Message().IsMatch(source) ? null
            : (expected is CelError ? result is CelError : Sample.Show(result) == Sample.Show(expected)) ? ""
            : isRefused ? null
            : $"{source} gave {Sample.Show(result)}, not {Sample.Show(expected)}";
    }

    /// <returns>Null for a message.</returns>
    private static CelValue? ValueOf(TextMessage value)
    {
        (string kind, TextMessage content) = value.Fields[0];
        return kind switch
        {
            "null_value" => CelNull.Instance,
            "bool_value" => CelBool.Of(content.Text == "true"),
            "int64_value" => new CelInt(long.Parse(content.Text, CultureInfo.InvariantCulture)),
            "uint64_value" => new CelUint(ulong.Parse(content.Text, CultureInfo.InvariantCulture)),
            "double_value" => new CelDouble(
                double.Parse(
                    content.Text.EndsWith("inf", StringComparison.Ordinal) ? $"{content.Text}inity" : content.Text,
                    CultureInfo.InvariantCulture)),
            "string_value" => new CelString(content.Text),
            "bytes_value" => new CelBytes(content.Bytes),
            "type_value" => new CelTypeValue(CelType.Opaque(content.Text)),
            "list_value" => CelList.Of(content.All("values").Select(static item => ValueOf(item)!)),
            "map_value" => MapOf(content),
            _ => null,
        };
    }

    private static CelMap.Built MapOf(TextMessage content)
    {
        var map = new CelMap.Built();
        foreach (TextMessage entry in content.All("entries"))
        {
            map.Entries[ValueOf(entry["key"]!)!] = ValueOf(entry["value"]!)!;
        }

        return map;
    }

    [GeneratedRegex(@"TestAllTypes|google\.protobuf\.\w+\s*\{")]
    private static partial Regex Message();
}
