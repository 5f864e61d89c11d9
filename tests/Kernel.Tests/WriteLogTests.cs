using System.Text;
using static Keelson.Kernel.Tests.WriteLog;

namespace Keelson.Kernel.Tests;

/// <summary>Goal: the replay asks of each state all that was acknowledged while a power cut would leave it.</summary>
internal sealed class WriteLogTests
{
    private const int SectorBytes = 512;

    [Test]
    public void Replay_StopsAtEachDurableState_WithTheMarksBeforeTheNext()
    {
        using MemoryStream log = Log(
            Write(0, 'a'), Write(1, 'b'), Flush(), Mark("3"), Mark("2"), Flush(), Mark("4"),
            Write(0, 'c', EntryKinds.ForcedUnitAccess), Mark("5"), Write(1, 'd'), Mark(EndMark));
        byte[] sectors = [.. Enumerable.Repeat((byte)'-', 2 * SectorBytes)];
        using var disk = new MemoryStream(sectors);
        string State() => $"{(char)sectors[0]}{(char)sectors[^1]}";

        string[] states = [.. Replay(log, disk).Select(marked => $"{State()} {marked}")];

        Assert.That(states, Is.EqualTo((string[])["-- 0", "ab 4", "cb 5"]));
        Assert.That(State(), Is.EqualTo("cd"));
    }

    /// <summary>The kernel stops logging when the log's device is full.</summary>
    [Test]
    public void Replay_OfALogWithoutItsEnd_Fails()
    {
        using MemoryStream log = Log(Write(0, 'a'), Flush());
        using var disk = new MemoryStream();

        Assert.That(() => Replay(log, disk).ToList(), Throws.InstanceOf<InvalidDataException>());
    }

    private static MemoryStream Log(params byte[][] entries) =>
        new([.. Sector([Magic, 1, entries.Length, SectorBytes]), .. entries.SelectMany(static entry => entry)]);

    private static byte[] Write(long sector, char content, EntryKinds kinds = EntryKinds.None) =>
        [.. Sector([sector, 1, (long)kinds, 0]), .. Enumerable.Repeat((byte)content, SectorBytes)];

    private static byte[] Flush() => Sector([0, 0, (long)EntryKinds.Flush, 0]);

    private static byte[] Mark(string text) => Sector([0, 0, (long)EntryKinds.Mark, text.Length], text);

    private static byte[] Sector(long[] numbers, string text = "")
    {
        byte[] sector = [.. numbers.SelectMany(BitConverter.GetBytes), .. Encoding.ASCII.GetBytes(text)];
        Array.Resize(ref sector, SectorBytes);
        return sector;
    }
}
