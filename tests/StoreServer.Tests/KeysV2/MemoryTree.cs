using System.Text;
using Keelson.Base.Codec;
using Keelson.EtcdServer.KeysV2;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Tests.KeysV2;

/// <summary>The tree over settings in memory, at a time that the test decides.</summary>
internal sealed class MemoryTree : ISettings
{
    private readonly SortedDictionary<string, byte[]> _settings = new(StringComparer.Ordinal);

    public V2Time Now { get; set; } = new(1_000_000, 1_800_000_000_000_000_000);

    /// <summary>How many settings there are.</summary>
    public int Count => _settings.Count;

    /// <summary>All settings, in the order of their names.</summary>
    public IEnumerable<(byte[] Name, byte[] Value)> Entries =>
        _settings.Select(static setting => (Encoding.Latin1.GetBytes(setting.Key), setting.Value));

    public byte[]? Find(ReadOnlySpan<byte> name) => _settings.GetValueOrDefault(Encoding.Latin1.GetString(name));

    public KeyValuePair<byte[], byte[]>? Next(ReadOnlySpan<byte> from)
    {
        string start = Encoding.Latin1.GetString(from);
        foreach ((string name, byte[] value) in _settings)
        {
            if (string.CompareOrdinal(name, start) >= 0)
            {
                return new(Encoding.Latin1.GetBytes(name), value);
            }
        }

        return null;
    }

    public void Advance(TimeSpan time)
    {
        long milliseconds = (long)time.TotalMilliseconds;
        Now = new V2Time(Now.ClusterMilliseconds + milliseconds, Now.Nanoseconds + (milliseconds * 1_000_000));
    }

    /// <summary>Makes a request, written as its method, path and parameters, and returns the response's text.</summary>
    public string Send(string request)
    {
        string[] parts = request.Split(' ', 3);
        var form = FormFields.Read(Encoding.UTF8.GetBytes(parts.ElementAtOrDefault(2) ?? ""), default);
        var method = Enum.Parse<V2Method>(parts[0], ignoreCase: true);
        (V2Request? read, V2Error? error) = V2RequestReader.Read(method, parts[1], form);
        V2Result result = read is null ? error!
            : method == V2Method.Get ? new V2Tree(this, Now).Get(read.Path, read.IsRecursive)
            : Change(WritePlan.Make(this, [read], Now)).Results[0];
        return Text(result);
    }

    /// <summary>Removes what has expired and frees what was deleted, until nothing is left to do.</summary>
    public void Sweep()
    {
        while (!Change(WritePlan.Sweep(this, Now)).Changes.IsEmpty)
        {
        }
    }

    public V2Event Event(long index) => V2EventLog.Read(this, new V2Tree(this, Now), index);

    public static string Text(V2Result result)
    {
        var output = new ProtoBuffer();
        if (result.IsOK)
        {
            V2Json.Write(output, result.Event);
        }
        else
        {
            V2Json.Write(output, result.Error);
        }

        return Encoding.UTF8.GetString(output.Written).TrimEnd();
    }

    /// <summary>Applies the request of a plan as the state machine does.</summary>
    private WritePlan Change(WritePlan plan)
    {
        byte[] message = plan.ToRequest(V2Permission.Unrestricted.Conditions.Span);
        Assert.That(ConditionalRequest.TryParse(message, out ConditionalRequest request), Is.True);
        var settings = new ProtoReader(request.Request);
        while (settings.Next())
        {
            Change(settings.ReadBytes());
        }

        return plan;
    }

    private void Change(ReadOnlySpan<byte> setting)
    {
        string name = "";
        byte[]? value = null;
        var reader = new ProtoReader(setting);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                name = Encoding.Latin1.GetString(reader.ReadBytes());
            }
            else
            {
                value = reader.ReadBytes().ToArray();
            }
        }

        _settings.Remove(name);
        if (value is not null)
        {
            _settings.Add(name, value);
        }
    }
}
