using Keelson.Processes;

namespace Keelson.Architecture;

/// <summary>Goal: eng/skips.awk has a line for each reason to skip, and in CI fails if one is not expected.</summary>
public sealed class SkipReportTests
{
    private const string Failure = """
        <UnitTestResult testName="Other" outcome="Failed">
          <Message>not a skip</Message>
        </UnitTestResult>
        """;

    [Test]
    public void Report_WithoutSkips_IsEmpty() => Assert.That(Report("", Failure), Is.EqualTo((0, "")));

    [Test]
    public void Report_OfExpectedSkips_GroupsThem() => Assert.That(
        Report(
            "no <disk>", Skip("Put(&quot;a&quot;)", "no &lt;disk&gt;"), Failure,
            Skip("Get", "OneTimeSetUp: no &lt;disk&gt;"), Skip("Put(2)", "  no &lt;disk&gt;\n  Expected: True\n")),
        Is.EqualTo((0, "skipped 3: no <disk>\n")));

    [TestCase("")]
    [TestCase("needs")]
    [TestCase("# needs root")]
    public void Report_OfAnUnlistedReason_Fails(string expected) => Assert.That(
        Report(expected, Skip("Put", "needs root")),
        Is.EqualTo((1, "skipped 1: needs root (UNEXPECTED, as Put in A.Tests)\n")));

    [Test]
    public void Report_OutsideCI_AcceptsAnyReason() => Assert.That(
        Report(expected: null, Skip("Put", "needs root")), Is.EqualTo((0, "skipped 1: needs root\n")));

    [Test]
    public void Report_OfASkipWithoutAReason_Fails() => Assert.That(
        Report("", """<UnitTestResult testName="Put" outcome="NotExecuted" />""", Failure),
        Is.EqualTo((1, "skipped 1: no reason given (UNEXPECTED, as Put in A.Tests)\n")));

    private static string Skip(string name, string reason) => $"""
        <UnitTestResult testId="1" testName="{name}" outcome="NotExecuted" testListId="2">
          <Output>
            <ErrorInfo>
              <Message>{reason}</Message>
            </ErrorInfo>
          </Output>
        </UnitTestResult>
        """;

    private static (int ExitCode, string Output) Report(string? expected, params string[] results)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-skips-").FullName;
        try
        {
            string list = Path.Combine(folder, "expected.txt");
            string trx = Path.Combine(folder, "Keelson.A.Tests.trx");
            File.WriteAllText(list, expected);
            File.WriteAllLines(trx, results);
            string strict = expected is null ? "strict=" : "strict=1";
            string[] arguments = ["-v", strict, "-f", Path.Combine(Repository.Root, "eng/skips.awk"), list, trx];
            ProcessResult awk = Subprocess.Run("awk", arguments);
            return (awk.ExitCode, awk.Output);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
