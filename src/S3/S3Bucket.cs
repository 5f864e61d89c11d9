using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Xml;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;
using Keelson.Base.Tasks;

namespace Keelson.S3;

/// <summary>The calls to an S3 service, in the forms that services other than Amazon's take too.</summary>
internal sealed class S3Bucket(S3Location place) : IDisposable
{
    /// <summary>One part is in memory. S3 takes 10,000 parts, which is more than a store can hold.</summary>
    private const int PartBytes = 8 << 20;

    private readonly AmazonS3Client _client = Connect(place);

    /// <summary>Limits the time of some calls, and turns all their failures into an IOException.</summary>
    /// <param name="url">The object or folder that errors name.</param>
    public static async Task GuardAsync(
        string url, TimeSpan limit, Func<CancellationToken, Task> work, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(limit);
        try
        {
            await work(timeout.Token);
        }
        catch (Exception exception) when (exception is AmazonClientException or AmazonServiceException or IOException
            or HttpRequestException or TimeoutException or InvalidDataException or XmlException
            or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            string cause =
                exception is OperationCanceledException ? "the service did not respond in time" : exception.Explain();
            throw new IOException($"{url}: {cause}", exception);
        }
    }

    /// <summary>The names of the objects in the folder that begin with a text.</summary>
    public async Task<List<string>> ListAsync(string start, CancellationToken stop) =>
        [.. (await ListEntriesAsync(start, stop)).Objects.Select(static each => each.Name)];

    /// <summary>The same with sizes, and with the folders, whose names end with a slash.</summary>
    public async Task<(List<(string Name, long Bytes)> Objects, List<string> Folders)> ListEntriesAsync(
        string start, CancellationToken stop)
    {
        var request =
            new ListObjectsV2Request { BucketName = place.Bucket, Prefix = place.Folder + start, Delimiter = "/" };
        (List<(string, long)> objects, List<string> folders) = ([], []);
        do
        {
            ListObjectsV2Response page = await _client.ListObjectsV2Async(request, stop);
            objects.AddRange((page.S3Objects ?? []).Select(each => (each.Key[place.Folder.Length..], each.Size ?? 0)));
            folders.AddRange((page.CommonPrefixes ?? []).Select(each => each[place.Folder.Length..]));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
        return (objects, folders);
    }

    /// <summary>Writes a small object with one request.</summary>
    public async Task PutAsync(string key, ArraySegment<byte> bytes, CancellationToken stop)
    {
        using var content = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
        var request = new PutObjectRequest
        {
            BucketName = place.Bucket,
            Key = key,
            InputStream = content,
            MD5Digest = DigestOf(bytes),
            UseChunkEncoding = false,
        };
        await _client.PutObjectAsync(request, stop);
    }

    public async Task ReadAsync(string key, Func<Stream, Task> read, CancellationToken stop)
    {
        using GetObjectResponse response = await _client.GetObjectAsync(place.Bucket, key, stop);
        await read(response.ResponseStream);
    }

    public async Task WriteAsync(string key, IEnumerable<ReadOnlyMemory<byte>> pieces, CancellationToken stop)
    {
        string id = (await _client.InitiateMultipartUploadAsync(place.Bucket, key, stop)).UploadId;
        var completion =
            new CompleteMultipartUploadRequest { BucketName = place.Bucket, Key = key, UploadId = id, PartETags = [] };
        try
        {
            foreach (ArraySegment<byte> part in PartsOf(pieces))
            {
                using var content = new MemoryStream(part.Array!, 0, part.Count, writable: false);
                var request = new UploadPartRequest
                {
                    BucketName = place.Bucket,
                    Key = key,
                    UploadId = id,
                    PartNumber = completion.PartETags.Count + 1,
                    InputStream = content,
                    MD5Digest = DigestOf(part),
                    // Not every service takes a body with signed chunks.
                    UseChunkEncoding = false,
                };
                completion.AddPartETags(await _client.UploadPartAsync(request, stop));
            }

            await _client.CompleteMultipartUploadAsync(completion, stop);
        }
        catch
        {
            // The parts would cost money for good.
            using var brief = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await Task.WhenAny(_client.AbortMultipartUploadAsync(place.Bucket, key, id, brief.Token));
            throw;
        }
    }

    public Task DeleteAsync(string key, CancellationToken stop) => _client.DeleteObjectAsync(place.Bucket, key, stop);

    public void Dispose() => _client.Dispose();

    private static AmazonS3Client Connect(S3Location place)
    {
        var config = new AmazonS3Config
        {
            // Many other services refuse the checksums that the SDK adds by default. Each copy is read back instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            MaxErrorRetry = 2,
        };
        if (place.Endpoint is { } endpoint)
        {
            (config.ServiceURL, config.AuthenticationRegion, config.ForcePathStyle) =
                ($"{endpoint}", place.Region, true);
        }
        else
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(place.Region);
        }

        return place.CredentialsFile is { } file
            ? new AmazonS3Client(ReadCredentials(file), config)
            : new AmazonS3Client(config);
    }

    private static AWSCredentials ReadCredentials(string file)
    {
        string expected = $"expected [default] with aws_access_key_id and aws_secret_access_key in {file}";
        CredentialProfile? profile;
        try
        {
            new SharedCredentialsFile(file).TryGetProfile("default", out profile);
        }
        catch (Exception exception) when (exception is InvalidDataException or AmazonClientException)
        {
            // The SDK's message quotes the line, which may be the key.
            throw new IOException($"{expected}, found a line that is neither [NAME] nor NAME = VALUE");
        }

        if (profile?.Options is not { AccessKey: [_, ..] id, SecretKey: [_, ..] secret } options)
        {
            throw new IOException(File.Exists(file) ? expected : $"{expected}, found no such file");
        }

        return options.Token is [_, ..] token
            ? new SessionAWSCredentials(id, secret, token)
            : new BasicAWSCredentials(id, secret);
    }

    /// <summary>
    /// A bucket with Object Lock takes no data without a checksum (S3 API reference, PutObject). Content-MD5 is the
    /// one that all services know.
    /// </summary>
    [SuppressMessage("Security", "CA5351", Justification = "The protocol names it, and it only detects damage.")]
    private static string DigestOf(ReadOnlySpan<byte> part) => Convert.ToBase64String(MD5.HashData(part));

    /// <summary>All but the last have the same size, as some services require. They share one buffer.</summary>
    private static IEnumerable<ArraySegment<byte>> PartsOf(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        (byte[] part, int length) = (new byte[PartBytes], 0);
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            int fitting = Math.Min(piece.Length, PartBytes - length);
            piece[..fitting].CopyTo(part.AsMemory(length));
            length += fitting;
            if (fitting < piece.Length)
            {
                yield return part;
                piece[fitting..].CopyTo(part);
                length = piece.Length - fitting;
            }
        }

        yield return new ArraySegment<byte>(part, 0, length);
    }
}
