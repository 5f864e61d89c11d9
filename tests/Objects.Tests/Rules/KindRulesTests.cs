using System.Reflection;
using Keelson.Objects.Rules;

namespace Keelson.Objects.Tests.Rules;

/// <summary>Goal: each rule has an example, with Kubernetes' error message, in the tables beside this file.</summary>
public sealed class KindRulesTests
{
    private static IEnumerable<TestCaseData> Examples
    {
        get
        {
            var assembly = Assembly.GetExecutingAssembly();
            foreach (string name in assembly.GetManifestResourceNames().Where(name => name.Contains(".Rules.")))
            {
                using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
                int number = 0;
                foreach (RuleExample example in RuleTable.Read(reader.ReadToEnd()))
                {
                    string title = example.Errors is [var first, ..] ? first : "accepted";
                    yield return new TestCaseData(example).SetArgDisplayNames($"{name} {++number}: {title}");
                }
            }
        }
    }

    [TestCaseSource(nameof(Examples))]
    public void Check_Example_TellsTheseFaults(object example)
    {
        var expected = (RuleExample)example;
        Assert.That(expected.Check(), Is.EqualTo(expected.Errors));
    }

    /// <summary>Errors are not compared here; other tests do that with the same objects.</summary>
    [TestCaseSource(typeof(Scheme), nameof(Scheme.Kinds))]
    [Category("System")]
    public void Check_ObjectsWithNothingOrEverything_Ends(KindDescription kind)
    {
        if (ObjectJson.Read(kind, "{}"u8) is not KubernetesObject empty)
        {
            return;
        }

        KubernetesObject[] values = UpstreamSamples.Find(kind.Group, kind.Version, kind.Name) is { } sample
            ? [empty, (KubernetesObject)ObjectJson.Read(kind, sample.Json)]
            : [empty];
        foreach (KubernetesObject value in values)
        {
            Assert.That(() => KindRules.Check(value, null, Names.FaultsOfSubdomain), Throws.Nothing);
            foreach (KubernetesObject before in values)
            {
                Assert.That(() => KindRules.Check(value, before, Names.FaultsOfSubdomain), Throws.Nothing);
                Assert.That(() => KindRules.CheckStatus(value, before), Throws.Nothing);
            }
        }
    }
}
