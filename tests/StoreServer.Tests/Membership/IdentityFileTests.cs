using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Tests.Membership;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class IdentityFileTests
{
    private static readonly MemberOrigin Origin = new(
        new NodeIdentity(new ClusterId(0x1122334455667788), new MemberId(ulong.MaxValue)),
        [new MemberId(3), new MemberId(ulong.MaxValue)]);


    private readonly SimulatedDisk _disk = new(new SeededRandom(1));

    [Test]
    public void Identity_Written_SurvivesAPowerFailure()
    {
        Assert.That(IdentityFile.TryRead(_disk), Is.Null);
        IdentityFile.Write(_disk, Origin);
        _disk.Crash();
        AssertIsOrigin(IdentityFile.TryRead(_disk));
    }

    /// <summary>These are files of release 0.5.0. A cluster keeps that form until it begins a generation.</summary>
    [TestCase("4b4c4944fc902eea0100000001000000328c3a4e1918f8cd4d696421c5059e8e4d696421c5059e8e", false)]
    [TestCase("4b4c49446a3163910300000001000000328c3a4e1918f8cd4d696421c5059e8e4d696421c5059e8e", true)]
    public void Identity_WithoutAGeneration_IsReadAndWrittenUnchanged(string sample, bool hasSeparateLog)
    {
        MemberOrigin origin = IdentityFile.Parse(Convert.FromHexString(sample))!;
        Assert.That((origin.Generation, origin.HasSeparateLog), Is.EqualTo((default(Generation), hasSeparateLog)));
        IdentityFile.Write(_disk, origin);
        Assert.That(Store.Checkpoint.IdentityHeader.Read(_disk), Is.EqualTo(Convert.FromHexString(sample)));
    }

    [Test]
    public void Identity_WithAGeneration_KeepsItsMarks([Values] bool hasUsers, [Values] bool hasSeparateLog)
    {
        var generation = new Generation(1, GenerationKind.Restored, 2, 3);
        MemberOrigin origin =
            Origin with { Generation = generation, HasUsers = hasUsers, HasSeparateLog = hasSeparateLog };
        IdentityFile.Write(_disk, origin);
        MemberOrigin found = IdentityFile.TryRead(_disk)!;
        AssertIsOrigin(found);
        Assert.That(found with { FirstMembers = origin.FirstMembers }, Is.EqualTo(origin));
    }

    [Test]
    public void Identity_OfAStoreThatCompresses_KeepsItsMarks([Values(0, 1)] int id, [Values] bool hasUsers)
    {
        Generation generation = id == 0 ? default : new Generation(1, GenerationKind.Restored, 2, 3);
        MemberOrigin origin =
            Origin with { Generation = generation, HasUsers = hasUsers, HasSeparateLog = true, IsCompressing = true };
        IdentityFile.Write(_disk, origin);
        Assert.That(IdentityFile.TryRead(_disk)! with { FirstMembers = origin.FirstMembers }, Is.EqualTo(origin));
    }

    [Test]
    public void Document_Offsets_MatchTheCode()
    {
        string document = Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../docs/formats/identity.md");
        Dictionary<string, int> drawn = File.ReadLines(document)
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells.Length > 4 && int.TryParse(cells[1], CultureInfo.InvariantCulture, out _))
            .ToDictionary(cells => cells[3], cells => int.Parse(cells[1], CultureInfo.InvariantCulture));
        Assert.That(drawn, Is.SupersetOf(new Dictionary<string, int>
        {
            ["Magic"] = IdentityFile.MagicOffset,
            ["Checksum"] = IdentityFile.ChecksumOffset,
            ["Version"] = IdentityFile.VersionOffset,
            ["Count"] = IdentityFile.CountOffset,
            ["Cluster"] = IdentityFile.ClusterOffset,
            ["Member"] = IdentityFile.MemberOffset,
        }));
    }

    /// <summary>A member has its own identity or none, but never a damaged one.</summary>
    [Test]
    public void Identity_WriteInterruptedAnywhere_IsCompleteOrMissing()
    {
        for (int calls = 1; calls < 20; calls++)
        {
            var disk = new SimulatedDisk(new SeededRandom((ulong)calls));
            disk.Faults = call => call.Number == calls ? DiskFault.PowerCut : DiskFault.None;
            try
            {
                IdentityFile.Write(disk, Origin);
            }
            catch (DiskException)
            {
                // Power fails as well.
            }

            disk.Crash();
            if (IdentityFile.TryRead(disk) is { } found)
            {
                AssertIsOrigin(found);
            }

            IdentityFile.Write(disk, Origin);
            AssertIsOrigin(IdentityFile.TryRead(disk));
        }
    }

    [Test]
    public void Identity_AnyBitFlipped_IsRefusedWithAMessage()
    {
        for (int bit = 0; bit < 8 * (IdentityFile.HeaderBytes + 16); bit++)
        {
            var disk = new SimulatedDisk(new SeededRandom(1));
            IdentityFile.Write(disk, Origin);
            disk.FlipBit(IdentityFile.FileName, bit / 8, bit % 8);
            Assert.That(
                () => IdentityFile.TryRead(disk), Throws.InstanceOf<IOException>().With.Message.Contains("damaged"));
        }
    }

    /// <summary>Whatever a newer program adds behind the header.</summary>
    [Test]
    public void Identity_OfANewerProgram_IsNamedAsSuch()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        byte[] bytes = new byte[20_000];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, IdentityFile.Magic);
        bytes[IdentityFile.VersionOffset] = 9;
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes.AsSpan(IdentityFile.ChecksumOffset), Crc32C.Compute(bytes.AsSpan(IdentityFile.VersionOffset)));
        using (IDiskFile file = disk.Open(IdentityFile.FileName, DiskOpenMode.New))
        {
            file.Write(0, bytes);
        }

        Assert.That(() => IdentityFile.TryRead(disk), Throws.TypeOf<Store.StoreVersionException>()
            .With.Message.StartsWith("identity was written by a newer Keelson: format 9; this one reads up to "));
    }

    private static void AssertIsOrigin(MemberOrigin? found)
    {
        Assert.That(found!.Identity, Is.EqualTo(Origin.Identity));
        Assert.That(found.FirstMembers, Is.EqualTo(Origin.FirstMembers));
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
