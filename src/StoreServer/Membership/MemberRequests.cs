using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>Converts etcd's membership requests to changes.</summary>
internal static class MemberRequests
{
    /// <param name="request">A message of etcd's Cluster service.</param>
    /// <param name="now">The ids of new members follow from it.</param>
    public static RpcResult<IMemberChange> Read(PeerRequest request, DateTimeOffset now)
    {
        try
        {
            ReadOnlySpan<byte> message = request.Message.Span;
            return request.Kind switch
            {
                PeerRequestKind.MemberAdd => Add(MemberAddRequest.Parser.ParseFrom(message), now),
                PeerRequestKind.MemberRemove =>
                    new MemberRemoval(new MemberId(MemberRemoveRequest.Parser.ParseFrom(message).ID)),
                PeerRequestKind.MemberUpdate => Move(MemberUpdateRequest.Parser.ParseFrom(message)),
                PeerRequestKind.MemberPromote =>
                    new MemberPromotion(new MemberId(MemberPromoteRequest.Parser.ParseFrom(message).ID)),
                _ => EtcdErrors.NotCapable,
            };
        }
        catch (InvalidProtocolBufferException)
        {
            return RpcStatus.MalformedRequest;
        }
    }

    /// <summary>The URLs are sorted as etcd keeps them (etcd 3.5, client/pkg/types: NewURLs).</summary>
    private static RpcResult<IMemberChange> Add(MemberAddRequest request, DateTimeOffset now) =>
        PeerUrls.Parse(request.PeerURLs) is { } urls
            ? MemberAddition.Of(
                [.. urls.Select(url => url.ToString()).Order(StringComparer.Ordinal)], request.IsLearner, now)
            : EtcdErrors.MemberUrlsInvalid;

    private static RpcResult<IMemberChange> Move(MemberUpdateRequest request) =>
        PeerUrls.Parse(request.PeerURLs) is { } urls
            ? new MemberUrlChange(new MemberId(request.ID), [.. urls.Select(url => url.ToString())])
            : EtcdErrors.MemberUrlsInvalid;
}
