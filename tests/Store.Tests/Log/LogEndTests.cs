using Keelson.Base.Identity;
using Keelson.Store.Log;
using static Keelson.Store.Tests.Log.HandwrittenLog;

namespace Keelson.Store.Tests.Log;

/// <summary>Where the chain of records ends, and what is reported if it must not end there.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LogEndTests
{
    private readonly HandwrittenLog _log = new();

    [TestCase("nothing", 2)]
    [TestCase("sequence", 1)]
    [TestCase("hash", 1)]
    [TestCase("watermark", 1)]
    [TestCase("gap", 1)]
    [TestCase("zero", 1)]
    public void Open_RecordWithCorrectChecksums_IsKeptOnlyIfItContinuesTheChain(string wrong, long last)
    {
        _log.Begin(1);
        _log.Append(1);
        LogRecordHeader next = _log.Entry(2);
        LogRecordHeader written = wrong switch
        {
            "sequence" => next with { Sequence = new SequenceNumber(next.Sequence.Value + 1) },
            "hash" => next with { PreviousHash = next.PreviousHash ^ 1 },
            "watermark" => next with { Watermark = next.Sequence },
            "gap" => next with { Index = new LogIndex(3) },
            "zero" => next with { Index = default },
            _ => next,
        };
        _log.Write(written, [1]);
        AssertEndsAt(last);
    }

    /// <summary>Only the very next file may continue a segment, even if that file is too short for a record.</summary>
    [Test]
    public void Open_EmptyFileBetweenTwoSegments_EndsTheChain()
    {
        _log.Begin(1, 4 * Block);
        _log.Append(1, 2, 3);
        _log.Prepare(2, 0);
        _log.Begin(3);
        _log.Append(4);
        AssertEndsAt(3);
    }

    /// <summary>A later recovery could not begin at such a segment, once the one before it is freed.</summary>
    [Test]
    public void Open_StartThatDoesNotEndItsBlock_EndsTheChainEvenAfterAFullSegment([Values(4, 5)] int blocks)
    {
        _log.Begin(1, blocks * Block);
        _log.Append(1, 2, 3);
        _log.Begin(2, flags: 0);
        _log.Append(4);
        AssertEndsAt(3);
    }

    [Test]
    public void Open_IntactRecordOfAnotherIncarnation_EndsTheChain_AndIsNotSkipped()
    {
        _log.Begin(1);
        _log.Append(1);
        LogTail before = _log.Tail;
        _log.Write(_log.Entry(2) with { Incarnation = 1 }, [1]);
        _log.Tail = before;
        _log.Append(2);
        AssertEndsAt(1);
    }

    /// <summary>A client chooses the bytes of a value, and must not be able to make the log look damaged.</summary>
    [Test]
    public void Open_ValueThatLooksLikeALaterRecord_IsNoProof()
    {
        _log.Begin(1);
        var value = new byte[2 * Block];
        _log.Watermark = 50;
        LogRecordHeader image = _log.Next(LogRecordKind.Watermark) with { Sequence = new SequenceNumber(51) };
        image.WriteTo(value.AsSpan(Block - LogFormat.HeaderBytes));
        _log.Watermark = 0;
        _log.Write(_log.Entry(1), value);
        AssertEndsAt(1);
    }

    /// <summary>The watermark may advance while a write is collected, so its records may have different ones.</summary>
    [Test]
    public void Open_ProofInTheSecondRecordOfALaterWrite_NamesTheLostRecordAndThatWrite()
    {
        BeginAndLoseSecondEntry();
        _log.Append(3);
        _log.Write(_log.Entry(4) with { Flags = 0 }, [1]);
        _log.Watermark = 3;
        _log.Append(5);
        string found = $"no undamaged record header; {Name(1)} at 16384 says it was durable: sequence 6, watermark 3";
        Assert.That(
            _log.Recover().Damage,
            Is.EqualTo(new LogDamage(Name(1), 2 * Block, new(3), "the record behind index 1, term 1", found)));
    }

    [Test]
    public void Open_ProofInTheLastBytesOfAFile_Refuses()
    {
        BeginAndLoseSecondEntry();
        _log.Watermark = 3;
        _log.Write(_log.Next(LogRecordKind.Watermark), []);
        _log.Truncate(1, (3 * Block) + LogFormat.HeaderBytes);
        Assert.That(_log.Recover().Damage?.Found, Does.Contain("says it was durable"));
    }

    [Test]
    public void Open_StartAfterAFullSegmentDamaged_ReportsTheEndOfTheFullOne()
    {
        _log.Begin(1, 4 * Block);
        _log.Append(1, 2, 3);
        _log.Begin(2);
        _log.Watermark = 5;
        _log.Append(4);
        _log.Disk.FlipBit(Name(2), 0, 0);
        LogDamage? damage = _log.Recover().Damage;
        Assert.That((damage?.File, damage?.Offset), Is.EqualTo((Name(1), 4L * Block)));
    }

    [Test]
    public void Open_FirstSegmentMissing_ReportsThatNoSegmentBeginsEarlyEnough()
    {
        for (long number = 1; number <= 3; number++)
        {
            _log.Begin(number);
            _log.Append(number);
        }

        _log.Disk.Delete(Name(1));
        string found = "no segment; the log ends at index 0, a root has applied 3";
        Assert.That(
            _log.Recover(older: 0, newest: 3).Damage,
            Is.EqualTo(new LogDamage(Name(1), 0, new(1), "a segment that begins at or below index 0", found)));
    }

    /// <summary>The first log after a restore begins behind the restored state.</summary>
    [Test]
    public void Open_LogBeginsAfterAStateThatNoRootHas_Refuses([Values] bool isReached)
    {
        _log.Tail = LogTail.Empty with { Index = new LogIndex(5), IndexMax = new LogIndex(5) };
        _log.Begin(1);
        if (isReached)
        {
            _log.MarkReached(1);
        }

        Assert.That(_log.Recover().Damage?.Found, Is.EqualTo("only later ones"));
        Assert.That(_log.Recover(older: 5, newest: 5).Damage, Is.Null);
    }

    [Test]
    public void Open_NewestSegmentMissing_RefusesIfItWasReached([Values(1, 2)] long reached)
    {
        _log.Begin(1);
        _log.Append(1);
        _log.MarkReached(reached);
        Assert.That(_log.Recover().Damage?.File, Is.EqualTo(reached == 2 ? Name(2) : null));
    }

    [Test]
    public void Open_LastSegmentShortened_ReportsItsSize([Values(1, 2)] long reached)
    {
        _log.Begin(1);
        _log.Append(1, 2);
        _log.Truncate(1, 2 * Block);
        _log.MarkReached(reached);
        Assert.That(
            _log.Recover().Damage,
            Is.EqualTo(new LogDamage(Name(1), 2 * Block, new(3), "a segment of 32768 bytes", "8192 bytes")));

        // A root knows more than the size does: which entries are missing.
        Assert.That(_log.Recover(newest: 2).Damage?.Found, Does.EndWith("a root has applied 2"));
    }

    /// <summary>A clean stop knows the very end of the log, and a watermark may be later than any root.</summary>
    [Test]
    public void Open_SeveralProofsOfALoss_ReportsTheOneThatKnowsMost()
    {
        BeginAndLoseSecondEntry();
        Assert.That(_log.Recover(newest: 2).Damage?.Found, Does.EndWith("a root has applied 2"));
        _log.Watermark = 3;
        _log.Append(3);
        Assert.That(_log.Recover(newest: 2).Damage?.Found, Does.EndWith("sequence 4, watermark 3"));
        _log.StopCleanly();
        Assert.That(_log.Recover(newest: 2).Damage?.Found, Does.EndWith("the log continues to sequence 5"));
    }

    /// <summary>The lost record has sequence number 3, and is in the third block.</summary>
    private void BeginAndLoseSecondEntry()
    {
        _log.Begin(1);
        _log.Append(1);
        _log.Lose(2);
    }

    private void AssertEndsAt(long index)
    {
        LogRecovery recovery = _log.Recover();
        Assert.That(recovery.Damage, Is.Null);
        Assert.That(recovery.LastIndex, Is.EqualTo(new LogIndex(index)));
    }
}
