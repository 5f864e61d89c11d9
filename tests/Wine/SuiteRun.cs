using System.Reflection;
using System.Security;
using NUnit.Framework.Api;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Keelson.Wine;

/// <summary>Runs a suite in this process. It prints each result as <c>dotnet test</c> does, then the counts.</summary>
internal sealed class SuiteRun(TextWriter output) : ITestListener
{
    public static int Run(Assembly suite, string wanted, string unwanted)
    {
        // NUnit replaces the console while tests run.
        TextWriter output = Console.Out;
        var runner = new NUnitTestAssemblyRunner(new DefaultTestAssemblyBuilder());
        runner.Load(suite, new Dictionary<string, object>());
        var filter = TestFilter.FromXml($"<filter>{Matching(wanted)}<not>{Matching(unwanted)}</not></filter>");
        ITestResult all = runner.Run(new SuiteRun(output), filter);
        output.Write($"{all.PassCount} passed, {all.FailCount} failed\n");
        // A test that is not to run here is named as unwanted, so none may be skipped.
        bool isComplete = all.PassCount > 0 && all.PassCount == all.TotalCount;
        return isComplete && all.ResultState.Status == TestStatus.Passed ? 0 : 1;
    }

    public void TestFinished(ITestResult result)
    {
        if (result.ResultState.Status != TestStatus.Passed && result.ResultState.Site != FailureSite.Child)
        {
            output.Write($"  Failed {result.FullName}: {result.ResultState}\n{result.Message}\n{result.StackTrace}\n");
        }
        else if (!result.Test.IsSuite)
        {
            output.Write($"  Passed {result.FullName} [{result.Duration:F1} s]\n");
        }
    }

    public void TestStarted(ITest test)
    {
    }

    public void TestOutput(TestOutput output)
    {
    }

    public void SendMessage(TestMessage message)
    {
    }

    private static string Matching(string pattern) => $"<test re='1'>{SecurityElement.Escape(pattern)}</test>";
}
