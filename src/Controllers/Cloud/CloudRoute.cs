using System.Net;

namespace Keelson.Controllers.Cloud;

/// <summary>A route to the pods of a node.</summary>
/// <param name="Pods">One of the node's podCIDRs.</param>
/// <param name="Gateway">The node's internal address of that family.</param>
public sealed record CloudRoute(string Node, IPNetwork Pods, IPAddress Gateway);
