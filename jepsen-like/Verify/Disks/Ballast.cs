using Keelson.Chaos.Clients;
using Keelson.Chaos.Servers;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Disks;

/// <summary>Data that is written once, and in which every value can be checked and found on a disk.</summary>
internal sealed class Ballast(int mebibytes)
{
    private const int ValueBytes = 4096;
    private const int KeysPerPage = 128;
    private const int PagesPerSample = 32;
    private const int PagesPerMebibyte = (1 << 20) / (ValueBytes * KeysPerPage);

    private static readonly char[] Letters = [.. Enumerable.Range(' ', '~' - ' ').Select(static code => (char)code)];

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A member that lets a read wait for longer does not count as serving yet.</summary>
    private static readonly TimeSpan SampleTimeout = TimeSpan.FromSeconds(2);

    private readonly int _pages = mebibytes * PagesPerMebibyte;

    /// <summary>The page that a check begins with.</summary>
    private int _marked;

    /// <summary>Returns the beginning of an old value, which is in no cache and is checked first.</summary>
    public string MarkNext() => MarkOf(KeyOf(++_marked, 0));

    /// <summary>The data lies outside the prefix that the clients watch.</summary>
    public static MemberCalls Connect(Member member) => new(member.Plan.Name, member.Calls.Url, new("/data/"));

    public async Task WriteAsync(Member member, CancellationToken stopping)
    {
        using MemberCalls calls = Connect(member);
        await Parallel.ForAsync(0, _pages, stopping, async (page, _) =>
        {
            IEnumerable<string> keys = Enumerable.Range(0, KeysPerPage).Select(number => KeyOf(page, number));
            var puts = new Operation.Txn([], [.. keys.Select(static key => new Operation.Put(key, ValueOf(key)))], []);
            // A leader may change under this load.
            OperationResult? result =
                (await calls.CallAsync(puts, Timeout)).Value ?? (await calls.CallAsync(puts, Timeout)).Value;
            if (result?.Error != EtcdError.None)
            {
                throw new InvalidOperationException($"{member.Plan.Name} did not take page {page} of the data");
            }
        });
    }

    /// <summary>Reads through a member; false at the first error.</summary>
    /// <param name="isSample">Whether to read only some pages of each file.</param>
    /// <exception cref="InvalidDataException">The member responded with wrong data.</exception>
    public async Task<bool> CheckAsync(Member member, bool isSample)
    {
        using MemberCalls calls = Connect(member);
        TimeSpan timeout = isSample ? SampleTimeout : Timeout;
        for (int page = isSample ? _marked : 0; page < _pages; page += isSample ? PagesPerSample : 1)
        {
            OperationResult? result =
                (await calls.CallAsync(new Operation.Range(KeyOf(page, 0), KeyOf(page + 1, 0)), timeout)).Value;
            if (result?.Error != EtcdError.None)
            {
                return false;
            }

            if (result.KeyValues.Count != KeysPerPage || result.KeyValues.Any(each => each.Value != ValueOf(each.Key)))
            {
                throw new InvalidDataException("it serves wrong data");
            }
        }

        return true;
    }

    private static string KeyOf(int page, int number) => $"ballast/{page:D6}/{number:D3}";

    private static string MarkOf(string key) => $"the value of {key}";

    /// <summary>It does not compress, so it takes its full size on the disk, and its mark is found there.</summary>
    private static string ValueOf(string key)
    {
        var random = new Random(int.Parse([.. key.Where(char.IsAsciiDigit)], CultureInfo.InvariantCulture));
        return MarkOf(key) + random.GetString(Letters, ValueBytes - MarkOf(key).Length);
    }
}
