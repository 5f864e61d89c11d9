using System.Runtime.CompilerServices;
using Keelson.Base.Codec;

namespace Keelson.Store.Requests;

/// <summary>
/// Reads a TxnRequest that only puts keys, without compares, leases or other options: a batch, or a part of an import.
/// It has no branch to choose, nothing to check against the state and nothing to return, which saves a dozen passes
/// over it.
/// </summary>
/// <remarks>Only the usual encoding is recognized. Any other takes the general path, with the same result.</remarks>
internal ref struct PlainPuts(ReadOnlySpan<byte> txn)
{
    private const int KeyField = 1;
    private const int ValueField = 2;

    /// <summary>Lengths of four bytes are enough for any request, and cannot overflow.</summary>
    private const int LengthBitsMax = 28;

    /// <summary>Twice the default limit of operations, so that the table of hashes stays half empty.</summary>
    private const int HashSlots = 256;

    private ReadOnlySpan<byte> _rest = txn;

    /// <summary>Never empty.</summary>
    public ReadOnlySpan<byte> Key { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    /// <summary>Whether the transaction has plain puts and nothing else.</summary>
    public readonly bool AreAll()
    {
        PlainPuts puts = this;
        while (puts.Next())
        {
            if (puts._rest.IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The number of puts, if there is nothing else and their keys are certain to differ; otherwise 0.
    /// </summary>
    public readonly int CountDistinct()
    {
        PlainPuts puts = this;
        Span<uint> hashes = stackalloc uint[HashSlots];
        int count = 0;
        for (; count < HashSlots / 2 && puts.Next(); count++)
        {
            uint hash = Crc32C.Compute(puts.Key);
            int slot = (int)(hash % HashSlots);
            while (hashes[slot] != 0 && hashes[slot] != hash)
            {
                slot = (slot + 1) % HashSlots;
            }

            if (hashes[slot] == hash)
            {
                return 0;
            }

            hashes[slot] = hash;
        }

        return puts._rest.IsEmpty ? count : 0;
    }

    /// <summary>False at the end, and before anything that is not a plain put.</summary>
    public bool Next()
    {
        ReadOnlySpan<byte> rest = _rest;
        ReadOnlySpan<byte> operation = Take(ref rest, TxnRequest.SuccessField);
        ReadOnlySpan<byte> put = Take(ref operation, (int)OperationKind.Put);
        Key = Take(ref put, KeyField);
        Value = Take(ref put, ValueField);
        if (Key.IsEmpty || !put.IsEmpty || !operation.IsEmpty)
        {
            return false;
        }

        _rest = rest;
        return true;
    }

    /// <summary>Removes a field from the start of a message. If it is not there in full, nothing is removed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> message, int field)
    {
        if (message.Length < 2 || message[0] != ((field << 3) | (int)WireType.Length))
        {
            return default;
        }

        int part = message[1];
        int length = part & 0x7F;
        int start = 2;
        for (int shift = 7; part >= 0x80 && shift < LengthBitsMax && start < message.Length; shift += 7)
        {
            part = message[start++];
            length |= (part & 0x7F) << shift;
        }

        ReadOnlySpan<byte> rest = message[start..];
        if (part >= 0x80 || length > rest.Length)
        {
            return default;
        }

        message = rest[length..];
        return rest[..length];
    }
}
