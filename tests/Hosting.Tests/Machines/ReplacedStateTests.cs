using Keelson.Hosting.Local;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>Goal: wherever an exchange or its undoing stops, the next start finds one whole state.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ReplacedStateTests : IDisposable
{
    private static readonly string[] OfMaster =
        ["store/root-0", "pki/ca.crt", "machine.json", "held", "node/masters", "kept-flags"];

    private static readonly string[] OfRestore = ["store/root-0", "pki/ca.crt", "kept-flags", "restore-pending"];

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-replaced-").FullName;

    private string Data => Path.Combine(_root, "data");

    private static IEnumerable<TestCaseData> Exchanges =>
    [
        new TestCaseData(OfMaster, OfRestore).SetArgDisplayNames("a restore on a master"),
        new TestCaseData(Array.Empty<string>(), OfRestore).SetArgDisplayNames("a restore on a new machine"),
        new TestCaseData(OfMaster, (string[])["kept-flags", "rejoining"]).SetArgDisplayNames("a rejoin"),
    ];

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [TestCaseSource(nameof(Exchanges))]
    public void Exchange_CutAtEachStep_LeavesTheFormerStateOrTheNew(string[] former, string[] staged)
    {
        int steps = Prepare(former, staged).ListSteps().Count();
        for (int cut = 0; cut <= steps; cut++)
        {
            // The undoing is cut too, after each number of steps in turn.
            for (int undone = 0, done = 0; done >= undone - 1; undone++)
            {
                ReplacedState replaced = Prepare(former, staged);
                Run(replaced.ListSteps(), cut);
                bool isBetween = HintFile.Replacing.IsIn(Data);
                Assert.That(isBetween, Is.EqualTo(cut > 0 && !replaced.IsDone));
                if (isBetween)
                {
                    Assert.Throws<IOException>(() => MachineDirectory.RequireSettled(Data));
                }

                done = isBetween ? Run(ReplacedState.ListUndoSteps(Data), undone) : -1;
                ReplacedState.UndoInterrupted(Data, static _ => { });

                IEnumerable<string> expected = replaced.IsDone
                    ? [.. Marked(staged, "new"), .. Marked(former.Select(name => AsideIn(replaced, name)), "former")]
                    : Marked(former, "former");
                Assert.That(Read(), Is.EquivalentTo(expected.Append("node/volumes/db own")), $"{cut}, {undone}");
            }
        }
    }

    [Test]
    public void Exchange_ThatFails_PutsTheFormerStateBack()
    {
        ReplacedState replaced = Prepare(OfMaster, OfRestore);
        // A file is in the way of the folder.
        File.WriteAllText(replaced.Folder, "");

        Assert.Catch<IOException>(replaced.Exchange);

        File.Delete(replaced.Folder);
        Assert.That(replaced.IsDone, Is.False);
        Assert.That(Read(), Is.EquivalentTo(Marked(OfMaster, "former").Append("node/volumes/db own")));
    }

    [Test]
    public void Undo_WhileTheExchangeRuns_IsRefused()
    {
        Run(Prepare(OfMaster, OfRestore).ListSteps(), 2);
        using FileStream held = MachineDirectory.Hold(Data);
        Assert.That(
            () => ReplacedState.UndoInterrupted(Data, static _ => { }),
            Throws.InstanceOf<IOException>().With.Message.Contains("in use"));
    }

    [Test]
    public void Undo_WithoutTheFormerStore_KeepsRefusingTheStart()
    {
        ReplacedState replaced = Prepare(OfMaster, OfRestore);
        Run(replaced.ListSteps(), 2);
        Directory.Delete(replaced.Folder, recursive: true);

        Assert.Throws<IOException>(() => ReplacedState.UndoInterrupted(Data, static _ => { }));
        Assert.Throws<IOException>(() => MachineDirectory.RequireSettled(Data));
    }

    [Test]
    public void Machine_ThatHasNotRejoinedYet_FoundsNoCluster()
    {
        Prepare(OfMaster, ["rejoining"]).Exchange();
        Assert.That(
            () => MachineDirectory.RequireSettled(Data),
            Throws.InstanceOf<IOException>().With.Message.Contains("keelson token create --master"));
    }

    private static int Run(IEnumerable<Action> steps, int countMax)
    {
        int count = 0;
        foreach (Action step in steps.Take(countMax))
        {
            step();
            count++;
        }

        return count;
    }

    private static IEnumerable<string> Marked(IEnumerable<string> names, string text) =>
        names.Select(name => $"{name} {text}");

    private static string AsideIn(ReplacedState replaced, string name) =>
        $"{Path.GetFileName(replaced.Folder)}/{name.Replace("node/", "", StringComparison.Ordinal)}";

    private static void Write(string folder, IEnumerable<string> names, string text)
    {
        foreach (string path in names.Select(name => Path.Combine(folder, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }
    }

    private ReplacedState Prepare(string[] former, string[] staged)
    {
        Directory.CreateDirectory(Data).Delete(recursive: true);
        Write(Data, ["node/volumes/db"], "own");
        Write(Data, former, "former");
        Write(ReplacedState.StageIn(Data), staged, "new");
        return new ReplacedState(Data, DateTimeOffset.UnixEpoch);
    }

    /// <summary>Each file with its text, without the lock and what a restore that has not begun leaves.</summary>
    private IEnumerable<string> Read() =>
        from path in Directory.GetFiles(Data, "*", SearchOption.AllDirectories)
        let name = Path.GetRelativePath(Data, path)
        where name != MachineDirectory.LockFile
            && !path.StartsWith(ReplacedState.WorkIn(Data), StringComparison.Ordinal)
        select $"{name} {File.ReadAllText(path)}";
}
