using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;

namespace Keelson.Objects.Tests;

/// <summary>Functions that have better successors go on saying what they said.</summary>
[Obsolete("It calls what is obsolete.")]
public sealed class EarlierNamesTests
{
    [Test]
    public void FaultOf_SeveralFaults_SaysTheFirst()
    {
        string name = new('_', 300);
        Assert.That(Names.FaultOfSubdomain(name), Is.EqualTo(Names.FaultsOfSubdomain(name)[0]));
        Assert.That(Names.FaultOfSubdomain("a.b"), Is.Null);
        Assert.That(Names.FaultOfBeginning("a-", Names.FaultOfDnsLabel), Is.Null);
        Assert.That(Names.FaultOfBeginning("A-", Names.FaultOfDnsLabel), Does.Contain("RFC 1123"));
    }

    [Test]
    public void Check_WithARuleThatSaysOneFault_TellsIt()
    {
        var value = new ConfigMap { Metadata = { Name = "A" } };
        IReadOnlyList<FieldFault> errors = KindRules.Check(value, null, Names.FaultOfDnsLabel);
        Assert.That(errors.Select(static error => error.ToString()), Has.One.Contains("RFC 1123"));
        value.Metadata.Name = "a";
        Assert.That(KindRules.Check(value, null, Names.FaultOfDnsLabel), Is.Empty);
    }

    [Test]
    public void FieldValue_OfTheSameObject_IsEqual()
    {
        FieldValue first = new List<string> { "a" };
        FieldValue second = new List<string> { "a" };
        Assert.That(first == second, Is.True);
        Assert.That(first.GetHashCode(), Is.EqualTo(second.GetHashCode()));
        Assert.That(first, Is.Not.EqualTo((FieldValue)new List<string> { "b" }));
    }
}
