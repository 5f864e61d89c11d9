using Keelson.Base;
using Keelson.Raft.Log;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>The spans must answer as a plain list of all entries would.</summary>
public sealed class TermSpansTests
{
    private static readonly long[] Terms = [1, 1, 2, 4, 4, 4];

    [Test]
    public void Spans_CompactedAndTruncatedAnywhere_AnswerAsAList([Range(0, 6)] int compacted)
    {
        for (int truncated = compacted + 1; truncated <= Terms.Length + 2; truncated++)
        {
            // The list begins with the base.
            List<EntryId> list = [default, .. Terms.Select((term, position) => Appends.Id(position + 1, term))];
            TermSpans spans = Filled();

            spans.CompactThrough(At(compacted));
            list.RemoveRange(0, compacted);
            AssertSame(spans, list);

            spans.TruncateFrom(At(truncated));
            list.RemoveAll(entry => entry.Index >= At(truncated));
            AssertSame(spans, list);

            list.Add(new EntryId(spans.Last.Next, new Term(5)));
            spans.Append(list[^1]);
            AssertSame(spans, list);
        }
    }

    [Test]
    public void Reset_LeavesOnlyTheBase()
    {
        TermSpans spans = Filled();
        spans.Reset(Appends.Id(5, 3));
        AssertSame(spans, [Appends.Id(5, 3)]);
    }

    [TestCase(6, 4)]
    [TestCase(8, 4)]
    [TestCase(7, 3)]
    public void Append_OutOfOrder_IsRefused(long index, long term) =>
        Assert.Throws<InvariantException>(() => Filled().Append(Appends.Id(index, term)));

    [Test]
    public void Cuts_OutsideTheLog_AreRefused()
    {
        TermSpans spans = Filled();
        spans.CompactThrough(At(2));
        Assert.Throws<InvariantException>(() => spans.TruncateFrom(At(2)));
        Assert.Throws<InvariantException>(() => spans.CompactThrough(At(7)));
    }

    /// <summary>The spans never leave memory, however long the log is.</summary>
    [Test]
    public void Entries_OfOneTerm_TakeNoMemory()
    {
        TermSpans spans = Filled();
        long before = GC.GetAllocatedBytesForCurrentThread();
        while (spans.Last < At(10_000))
        {
            spans.Append(new EntryId(spans.Last.Next, spans.LastTerm));
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(10_000));
    }

    private static TermSpans Filled()
    {
        var spans = new TermSpans();
        Array.ForEach(Terms, term => spans.Append(new EntryId(spans.Last.Next, new Term(term))));
        return spans;
    }

    private static void AssertSame(TermSpans spans, List<EntryId> list)
    {
        Assert.That(spans.Base, Is.EqualTo(list[0]));
        Assert.That(new EntryId(spans.Last, spans.LastTerm), Is.EqualTo(list[^1]));
        for (LogIndex index = default; index <= At(Terms.Length + 2); index = index.Next)
        {
            Term? held = list.Where(entry => entry.Index == index).Select(entry => (Term?)entry.Term).SingleOrDefault();
            Assert.That(spans.TermOf(index), Is.EqualTo(held));
            for (Term term = default; term <= new Term(5); term = term.Next)
            {
                EntryId expected = list.LastOrDefault(entry => entry.Index <= index && entry.Term <= term, list[0]);
                Assert.That(spans.LastAtMost(index, term), Is.EqualTo(expected));
            }
        }
    }
}
