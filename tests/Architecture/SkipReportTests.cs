using System.Diagnostics;

namespace Keelson.Architecture;

/// <summary>Goal: eng/skips.awk lists every skipped test of a TRX file, and fails if one is not expected.</summary>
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
            "A.Tests: no <disk>", Skip("Put(&quot;a&quot;)", "no &lt;disk&gt;"), Failure,
            Skip("Get", "OneTimeSetUp: no &lt;disk&gt;"), Skip("Put(2)", "  no &lt;disk&gt;\n  Expected: True\n")),
        Is.EqualTo((0, "A.Tests: no <disk>\n    Put (2 cases)\n    Get\n")));

    [TestCase("")]
    [TestCase("A.Tests: needs")]
    [TestCase("B.Tests: needs root")]
    [TestCase("# A.Tests: needs root")]
    public void Report_OfAnUnlistedReason_Fails(string expected) => Assert.That(
        Report(expected, Skip("Put", "needs root")), Is.EqualTo((1, "UNEXPECTED A.Tests: needs root\n    Put\n")));

    [Test]
    public void Report_OfASkipWithoutAReason_Fails() => Assert.That(
        Report("", """<UnitTestResult testName="Put" outcome="NotExecuted" />""", Failure),
        Is.EqualTo((1, "UNEXPECTED A.Tests: no reason given\n    Put\n")));

    private static string Skip(string name, string reason) => $"""
        <UnitTestResult testId="1" testName="{name}" outcome="NotExecuted" testListId="2">
          <Output>
            <ErrorInfo>
              <Message>{reason}</Message>
            </ErrorInfo>
          </Output>
        </UnitTestResult>
        """;

    private static (int ExitCode, string Output) Report(string expected, params string[] results)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-skips-").FullName;
        try
        {
            string list = Path.Combine(folder, "expected.txt");
            string trx = Path.Combine(folder, "Keelson.A.Tests.trx");
            File.WriteAllText(list, expected);
            File.WriteAllLines(trx, results);
            string[] arguments = ["-f", Path.Combine(Repository.Root, "eng/skips.awk"), list, trx];
            using var awk = Process.Start(new ProcessStartInfo("awk", arguments) { RedirectStandardOutput = true })!;
            string output = awk.StandardOutput.ReadToEnd();
            awk.WaitForExit();
            return (awk.ExitCode, output);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
