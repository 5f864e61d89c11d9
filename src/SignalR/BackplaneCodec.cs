using System.Diagnostics;
using System.Text;
using Keelson.Base.Codec;
using Microsoft.AspNetCore.SignalR;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>Batches of messages as protobuf (docs/formats/scale-out.md).</summary>
internal static class BackplaneCodec
{
    // The fields of a batch. The number of a message's field is its kind.
    private const int NumberField = 1;
    private const int SendField = 2;
    private const int RegroupField = 3;
    private const int InvokeField = 4;
    private const int AbandonField = 5;
    private const int AnswerField = 6;
    private const int CompletedField = 7;
    private const int TurnField = 8;

    // The fields of a message.
    private const int IdField = 1;
    private const int ChoiceField = 2;
    private const int NameField = 3;
    private const int ExcludedField = 4;
    private const int ProtocolField = 5;
    private const int PayloadField = 6;
    private const int TextField = 7;

    /// <summary>The message as a field of a batch.</summary>
    public static byte[] Encode(BackplaneMessage message)
    {
        (int kind, MessageFields fields) = message switch
        {
            Send send => (SendField, new MessageFields
            {
                Choice = (int)send.Audience,
                Names = send.Names,
                Excluded = send.Excluded,
                Payloads = send.Payloads,
            }),
            Regroup change => (RegroupField, new MessageFields
            {
                Id = change.Id,
                Choice = change.IsMember ? 1 : 0,
                Names = [change.Connection],
                Text = change.Group,
            }),
            Invoke call => (InvokeField, new() { Id = call.Id, Names = [call.Connection], Payloads = call.Payloads }),
            Abandon abandon => (AbandonField, new() { Id = abandon.Id }),
            Answer answer => (AnswerField, new() { Id = answer.Id, Choice = answer.HasConnection ? 1 : 0 }),
            Completed done => (CompletedField, new MessageFields
            {
                Id = done.Id,
                Payloads = done.Completion is { } completion ? [completion] : [],
                Text = done.Error,
            }),
            Turn turn => (TurnField, new() { Id = turn.Id }),
            _ => throw new UnreachableException(),
        };
        var buffer = new ProtoBuffer();
        int mark = buffer.BeginMessage(kind);
        Write(buffer, fields);
        buffer.EndMessage(mark);
        return Finish(buffer);
    }

    /// <param name="number">Counts the sender's batches.</param>
    public static byte[] EncodeBatch(long number, IEnumerable<byte[]> messages)
    {
        var buffer = new ProtoBuffer();
        buffer.Int64(NumberField, number);
        foreach (byte[] message in messages)
        {
            message.CopyTo(buffer.GetSpan(message.Length));
            buffer.Advance(message.Length);
        }

        return Finish(buffer);
    }

    /// <summary>The messages of a batch, but for kinds that a later version has added.</summary>
    /// <exception cref="InvalidDataException">The bytes are no batch.</exception>
    public static List<BackplaneMessage> DecodeBatch(ReadOnlySpan<byte> batch)
    {
        List<BackplaneMessage> messages = [];
        var reader = new ProtoReader(batch);
        while (reader.Next())
        {
            if (reader.Field is >= SendField and <= TurnField)
            {
                messages.Add(ToMessage(reader.Field, Read(reader.ReadBytes())));
            }
            else
            {
                reader.Skip();
            }
        }

        return reader.Malformed ? throw Malformed() : messages;
    }

    private static BackplaneMessage ToMessage(int kind, MessageFields fields) => (kind, fields) switch
    {
        (SendField, { Choice: >= (int)Audience.All and <= (int)Audience.Users }) =>
            new Send((Audience)fields.Choice, fields.Names, fields.Excluded, fields.Payloads),
        (RegroupField, { Names: [var connection] }) =>
            new Regroup(fields.Id, connection, fields.Text, fields.Choice != 0),
        (InvokeField, { Names: [var connection] }) => new Invoke(fields.Id, connection, fields.Payloads),
        (AbandonField, _) => new Abandon(fields.Id),
        (AnswerField, _) => new Answer(fields.Id, fields.Choice != 0),
        (CompletedField, _) => new Completed(fields.Id, fields.Payloads is [var one] ? one : null, fields.Text),
        (TurnField, _) => new Turn(fields.Id),
        _ => throw Malformed(),
    };

    private static void Write(ProtoBuffer buffer, MessageFields fields)
    {
        buffer.Bytes(IdField, Encoding.UTF8.GetBytes(fields.Id));
        buffer.Int64(ChoiceField, fields.Choice);
        foreach (string name in fields.Names)
        {
            buffer.Message(NameField, Encoding.UTF8.GetBytes(name));
        }

        foreach (string connection in fields.Excluded)
        {
            buffer.Message(ExcludedField, Encoding.UTF8.GetBytes(connection));
        }

        foreach (SerializedMessage payload in fields.Payloads)
        {
            buffer.Message(ProtocolField, Encoding.UTF8.GetBytes(payload.ProtocolName));
            buffer.Message(PayloadField, payload.Serialized.Span);
        }

        buffer.Bytes(TextField, Encoding.UTF8.GetBytes(fields.Text));
    }

    private static MessageFields Read(ReadOnlySpan<byte> message)
    {
        List<string> names = [], excluded = [];
        List<SerializedMessage> payloads = [];
        var fields = new MessageFields { Names = names, Excluded = excluded, Payloads = payloads };
        string protocol = "";
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case IdField:
                    fields.Id = Encoding.UTF8.GetString(reader.ReadBytes());
                    break;
                case ChoiceField:
                    fields.Choice = reader.ReadInt32();
                    break;
                case NameField:
                    names.Add(Encoding.UTF8.GetString(reader.ReadBytes()));
                    break;
                case ExcludedField:
                    excluded.Add(Encoding.UTF8.GetString(reader.ReadBytes()));
                    break;
                case ProtocolField:
                    protocol = Encoding.UTF8.GetString(reader.ReadBytes());
                    break;
                case PayloadField:
                    // A copy, so that a message that waits for a slow client does not keep its whole batch.
                    payloads.Add(new SerializedMessage(protocol, reader.ReadBytes().ToArray()));
                    break;
                case TextField:
                    fields.Text = Encoding.UTF8.GetString(reader.ReadBytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return reader.Malformed ? throw Malformed() : fields;
    }

    private static byte[] Finish(ProtoBuffer buffer)
    {
        byte[] bytes = buffer.Written.ToArray();
        buffer.Release();
        return bytes;
    }

    private static InvalidDataException Malformed() =>
        new("expected a batch of messages, found other bytes: let nothing else write below the backplane's prefix");

    /// <summary>All kinds share their field numbers.</summary>
    private sealed class MessageFields
    {
        public string Id { get; set; } = "";

        public int Choice { get; set; }

        public IReadOnlyList<string> Names { get; init; } = [];

        public IReadOnlyList<string> Excluded { get; init; } = [];

        public IReadOnlyList<SerializedMessage> Payloads { get; init; } = [];

        public string Text { get; set; } = "";
    }
}
