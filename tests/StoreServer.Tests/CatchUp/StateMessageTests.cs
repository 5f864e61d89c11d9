using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.CatchUp;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Tests.CatchUp;

internal sealed class StateMessageTests
{
    private static readonly StatePosition Place = new(
        new ChangeRevision(7, 8), 5, new Revision(6), new LogIndex(9), 0x1234);

    private static IEnumerable<StateMessage> Messages =>
    [
        Make(StateMessageKind.Request) with { Held = Place },
        Make(StateMessageKind.Request),
        Make(StateMessageKind.Piece) with { Piece = new byte[] { 1, 2, 3 } },
        Make(StateMessageKind.Gone),
    ];

    [TestCaseSource(nameof(Messages))]
    public void Read_WhatWasWritten_IsTheSame(StateMessage message)
    {
        byte[] bytes = Encode(message);
        Assert.That(StateMessage.TryRead(bytes, out StateMessage? read));
        Assert.That(Encode(read!), Is.EqualTo(bytes));
        Assert.That(read! with { Piece = default }, Is.EqualTo(message with { Piece = default }));
    }

    [TestCaseSource(nameof(Messages))]
    public void Read_CutShort_IsRefused(StateMessage message)
    {
        byte[] bytes = Encode(message);
        for (int length = 0; length < Math.Min(bytes.Length, StateMessage.HeaderBytes + 1); length++)
        {
            Assert.That(StateMessage.TryRead(bytes.AsMemory(0, length), out _), Is.False, $"{length} bytes");
        }
    }

    [Test]
    public void Message_Offsets_MatchTheDocument()
    {
        string document = File.ReadAllText(Path.Combine(SourceDirectory(), "../../../docs/formats/catch-up.md"));
        foreach ((string name, int offset) in new (string, int)[]
        {
            ("Kind", StateMessage.KindOffset),
            ("From", StateMessage.FromOffset),
            ("To", StateMessage.ToOffset),
            ("Transfer", StateMessage.TransferOffset),
            ("Number", StateMessage.NumberOffset),
        })
        {
            Assert.That(document.Split("<!-- message -->")[1], Does.Match($@"(?m)^\| {offset} \| \d+ \| {name} \|"));
        }

        Assert.That(document, Does.Contain(string.Join(
            ", ", Enum.GetValues<StateMessageKind>().Select(kind => $"{(int)kind} {kind}"))));
    }

    private static string SourceDirectory([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    private static StateMessage Make(StateMessageKind kind) => new()
    {
        Kind = kind,
        From = new MemberId(1),
        To = new MemberId(2),
        Transfer = 3,
        Number = 4,
    };

    private static byte[] Encode(StateMessage message)
    {
        var bytes = new byte[message.Size];
        Assert.That(message.Write(bytes), Is.EqualTo(bytes.Length));
        return bytes;
    }
}
