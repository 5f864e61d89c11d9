using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Moves a member's log to --wal-dir. While the log has its own directory, the identity file keeps older programs out.
/// </summary>
internal sealed class LogPlacement
{
    private readonly string _directory;
    private readonly string _wanted;
    private readonly bool _isSeparate;

    /// <summary>Changes nothing yet.</summary>
    /// <exception cref="IOException">The log is missing, or another one is at its location.</exception>
    public LogPlacement(string directory, string wanted)
    {
        _directory = directory;
        _wanted = LogDirectory.Wanted(directory, wanted);
        _isSeparate = LogDirectory.WillBeSeparate(directory, _wanted);
    }

    /// <summary>Returns the origin as the identity file records it afterwards.</summary>
    public MemberOrigin Move(MemberOrigin origin, ILogger logger)
    {
        if (_isSeparate)
        {
            origin = Mark(origin);
        }

        if (_wanted.Length > 0 && LogDirectory.Move(_directory, _wanted))
        {
            logger.MovedLog(_wanted);
        }

        return Mark(origin);
    }

    private MemberOrigin Mark(MemberOrigin origin)
    {
        MemberOrigin marked = origin with { HasSeparateLog = _isSeparate };
        if (origin.HasSeparateLog != _isSeparate)
        {
            using IOwnedDisk disk = RealDisk.Open(_directory);
            IdentityFile.Write(disk, marked);
        }

        return marked;
    }
}
