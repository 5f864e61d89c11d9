using System.Reflection;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Tests.Rules;
using Keelson.Objects.Warnings;

namespace Keelson.Objects.Tests.Warnings;

/// <summary>Goal: each warning has an example, in Kubernetes' words, in the tables beside this file.</summary>
public sealed class KindWarningsTests
{
    private static IEnumerable<TestCaseData> Examples
    {
        get
        {
            var assembly = Assembly.GetExecutingAssembly();
            foreach (string name in assembly.GetManifestResourceNames().Where(name => name.Contains(".Warnings.")))
            {
                using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
                int number = 0;
                foreach (RuleExample example in RuleTable.Read(reader.ReadToEnd()))
                {
                    yield return new TestCaseData(example).SetArgDisplayNames($"{name} {++number}");
                }
            }
        }
    }

    [TestCaseSource(nameof(Examples))]
    public void Of_Example_TellsTheseWarnings(object example)
    {
        var expected = (RuleExample)example;
        KubernetesObject value = expected.Object;
        Assert.That(value is Pod pod ? PodWarnings.Of(pod) : KindWarnings.Of(value), Is.EqualTo(expected.Errors));
    }
}
