using System.IO.Compression;
using Keelson.Base.Codec;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Framing;

/// <summary>Decompresses a gzip message. The size of the result is limited like that of any message.</summary>
internal static class Gunzip
{
    public const string EncodingName = "gzip";

    private const int FirstBytes = 4096;

    /// <summary>On success <paramref name="rented"/> is an array of the shared pool, owned by the caller.</summary>
    public static RpcStatus Expand(
        in ReadOnlySequence<byte> compressed, int lengthMax, RequestShare? share, out byte[]? rented, out int length)
    {
        byte[] output = BytePool.Rent(FirstBytes);
        length = 0;
        RpcStatus status = default;
        try
        {
            using var input = new MemoryStream(compressed.ToArray(), writable: false);
            using var gzip = new GZipStream(input, CompressionMode.Decompress);
            int count;
            while (length <= lengthMax && (count = gzip.Read(output, length, output.Length - length)) > 0)
            {
                length += count;
                if (length == output.Length)
                {
                    if (share?.TryReserve(2L * output.Length) == false)
                    {
                        status = RequestRefusal.OfCall;
                        break;
                    }

                    output = Grow(output);
                }
            }

            if (length > lengthMax)
            {
                status = FrameErrors.TooLargeExpanded(lengthMax);
            }
        }
        catch (InvalidDataException)
        {
            status = FrameErrors.DamagedCompression;
        }

        if (!status.IsOK)
        {
            BytePool.Return(output);
            length = 0;
        }

        rented = status.IsOK ? output : null;
        return status;
    }

    private static byte[] Grow(byte[] full)
    {
        byte[] larger = BytePool.Rent(full.Length * 2);
        full.CopyTo(larger, 0);
        BytePool.Return(full);
        return larger;
    }
}
