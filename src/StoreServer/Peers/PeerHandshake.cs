using Keelson.Base.Identity;

namespace Keelson.StoreServer.Peers;

/// <summary>Decides, on both sides of a new connection, whether the two processes may talk.</summary>
internal static class PeerHandshake
{
    public static PeerHello Greet(PeerOptions own, PeerLane lane, MemberId to)
    {
        var hello = new PeerHello(PeerFrameLayout.ProtocolVersion, lane, own.Cluster, own.Self, to)
        {
            Generation = own.Generation,
        };
        return lane == PeerLane.Request
            ? hello
            : hello with { Urls = own.Urls, Directory = own.Directory, Committed = own.ReadCommitted() };
    }

    public static HelloResponse Respond(PeerOptions own, PeerHello hello, IPeerEvents events)
    {
        PeerRefusal refusal = FindRefusal(own, hello, events);
        events.Greeted(hello, refusal);
        return new HelloResponse(PeerFrameLayout.ProtocolVersion, refusal, own.Cluster, own.Self)
        {
            Generation = own.Generation,
        };
    }

    /// <summary>
    /// For a peer whose certificate is revoked. Nothing in its hello is believed, since it may pose as any member.
    /// </summary>
    public static HelloResponse RespondToDismissed(PeerOptions own, PeerHello hello)
    {
        PeerRefusal refusal = hello.Lane == PeerLane.Request ? PeerRefusal.None : PeerRefusal.Removed;
        return new HelloResponse(PeerFrameLayout.ProtocolVersion, refusal, own.Cluster, own.Self)
        {
            Generation = own.Generation,
        };
    }

    /// <exception cref="PeerRefusedException">The connection must not be used.</exception>
    public static void RequireWelcome(PeerHello hello, HelloResponse response)
    {
        if (response.Version == PeerFrameLayout.RetiredVersion)
        {
            throw new PeerRefusedException(response with { Refusal = PeerRefusal.Version });
        }

        if (response.Refusal != PeerRefusal.None)
        {
            throw new PeerRefusedException(response);
        }

        if (hello.Lane == PeerLane.Request && (hello.IsAnonymous || response.Cluster.Value == 0))
        {
            return;
        }

        if (response.Cluster != hello.Cluster || response.Member != hello.To)
        {
            throw new PeerRefusedException(response);
        }
    }

    private static PeerRefusal FindRefusal(PeerOptions own, PeerHello hello, IPeerEvents events)
    {
        PeerRefusal refusal = hello.Validate(own.Cluster, own.Self);
        if (refusal == PeerRefusal.Version || hello.IsAnonymous)
        {
            return refusal;
        }

        if (own.Cluster.Value == 0)
        {
            // A leader calls a starting process before it lets that one replace a member.
            return hello.Lane == PeerLane.Request && hello.To == own.Self ? PeerRefusal.None : PeerRefusal.Starting;
        }

        if (refusal != PeerRefusal.None)
        {
            return refusal;
        }

        if (hello.Generation != own.Generation)
        {
            return PeerRefusal.Generation;
        }

        if (hello.Committed is { } theirs && own.ReadCommitted()?.Contradicts(theirs) == true)
        {
            return PeerRefusal.Diverged;
        }

        if (!events.Admits(hello))
        {
            return PeerRefusal.Removed;
        }

        return hello.Lane == PeerLane.Request || events.Trusts(hello) ? PeerRefusal.None : PeerRefusal.Directory;
    }
}
