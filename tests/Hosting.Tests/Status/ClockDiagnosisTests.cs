using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a wrong clock is named where it may explain a fault.</summary>
internal sealed class ClockDiagnosisTests
{
    private static readonly Finding[] Fault = [Finding.Error("API", "it fails", "repair it")];

    [TestCase(180, "the clock of n1 is 3 hours ahead of")]
    [TestCase(-10, "the clock of n1 is 10 minutes behind")]
    public void WrongClock_IsNamed_BesideAFault(int minutes, string text) =>
        Assert.That(CauseDiagnosis.OfClocks(Fault, FactsOf(minutes)).Single().Text, Does.StartWith(text));

    [Test]
    public void WrongClock_IsNoProblem_ByItself() => Assert.That(CauseDiagnosis.OfClocks([], FactsOf(180)), Is.Empty);

    [Test]
    public void Clock_ThatIsNearlyRight_IsNotBlamed() =>
        Assert.That(CauseDiagnosis.OfClocks(Fault, FactsOf(4)), Is.Empty);

    [Test]
    public void Node_ThatTakesTheMastersCertificateForTooNew_IsToldOfItsClock() => Assert.That(
        new OfflineFacts(null, []) { Reason = "errors in the certificate chain: NotTimeValid" }
            .Diagnose(DateTimeOffset.UnixEpoch).Advice,
        Does.Contain("compare the clocks"));

    private static MachineFacts FactsOf(int minutes)
    {
        DateTimeOffset now = ClusterSample.Of("m1").Now;
        return ClusterSample.Of(
            "m1 n1", report => new(report with { Now = report.Name == "n1" ? now.AddMinutes(minutes) : null }, null));
    }
}
