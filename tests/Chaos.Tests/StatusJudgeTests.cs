using Keelson.Chaos.Masters.Checking;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: a status that passes during a long failure of the clients fails the run, and no other does.</summary>
internal sealed class StatusJudgeTests
{
    [TestCase(true, "no answer", 1)]
    [TestCase(true, null, 0)]
    [TestCase(false, "no answer", 0)]
    public void Status_Lies_IfItPasses_AndClientsStillFail(bool passes, string? afterwards, int lies)
    {
        var judge = new StatusJudge();
        judge.NoteClients(TimeSpan.FromSeconds(5), "no answer");
        Assert.That(judge.IsDue(TimeSpan.FromSeconds(64)), Is.False);
        Assert.That(judge.IsDue(TimeSpan.FromSeconds(65)), Is.True);

        judge.NoteStatus("m1", passes);
        judge.NoteClients(TimeSpan.FromSeconds(70), afterwards);

        Assert.That(judge.Lies, Has.Count.EqualTo(lies));
        Assert.That(judge.IsDue(TimeSpan.FromSeconds(70)), Is.EqualTo(afterwards is not null));
    }
}
