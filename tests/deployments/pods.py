"""Runs the pods of a test cluster without a kubelet, which would change kernel settings of the whole machine.

Each pod gets its own address, root folder and user, and runs the program that is named like its image. The script also stands in for the
cluster's DNS, and forwards TCP for services. It needs the network of network.sh, and runs until it is killed.

usage: pods.py FOLDER-WITH-PROGRAMS
"""
import base64
import contextlib
import functools
import itertools
import json
import os
import random
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
import urllib.request
from pathlib import Path
from typing import Any

PROGRAMS = Path(sys.argv[1]).resolve()
WORK = Path.cwd()
GATEWAY = '10.77.0.254'
HOSTS_BYTES = 16384
PROBES = urllib.request.build_opener(urllib.request.ProxyHandler({}))
addresses = (f'10.77.0.{number}' for number in itertools.cycle(range(10, 250)))


def call(path: str, method: str = 'GET', body: Any = None) -> Any:
    """Calls the API server, and returns None if the object does not exist."""
    kind = 'application/merge-patch+json' if method == 'PATCH' else 'application/json'
    request = urllib.request.Request(
        f'https://{GATEWAY}:6443/api/v1/{path}', json.dumps(body).encode() if body else None,
        {'Authorization': 'Bearer secret', 'Content-Type': kind}, method=method)
    try:
        return json.load(urllib.request.urlopen(request, timeout=10, context=ssl.create_default_context(cafile='api/apiserver.crt')))
    except urllib.error.HTTPError as error:
        if error.code == 404:
            return None
        raise


def require(path: str, method: str = 'GET', body: Any = None) -> Any:
    """Calls the API server, and raises KeyError if the object does not exist."""
    if (found := call(path, method, body)) is None:
        raise KeyError(path)
    return found


def run(command: str) -> None:
    subprocess.run(command.split(), check=True)


class Pod:
    """A pod with one container."""

    def __init__(self, pod: Any) -> None:
        self.meta, self.spec, self.container = pod['metadata'], pod['spec'], pod['spec']['containers'][0]
        self.space = f'namespaces/{self.meta["namespace"]}'
        self.path = f'{self.space}/pods/{self.meta["name"]}'
        self.id, self.address = self.meta['uid'][:8], next(addresses)
        self.folder = WORK / 'pods' / self.id
        self.process: subprocess.Popen[bytes] | None = None
        self.is_ready = self.is_stopping = False
        self.phase, self.next_start = 'Pending', 0.0
        self.reported: Any = None
        run(f'ip netns add {self.id}')
        run(f'ip link add {self.id} up master switch type veth peer name eth0 netns {self.id}')
        for step in (f'address add {self.address}/24 dev eth0', 'link set eth0 up', 'link set lo up', f'route add default via {GATEWAY}'):
            run(f'ip -n {self.id} {step}')

    def read(self, kind: str, name: str) -> dict[str, str]:
        """Returns the data of a secret or config map. Raises KeyError while it is missing."""
        found = require(f'{self.space}/{kind}/{name}')
        return {key: base64.b64decode(text).decode() if kind == 'secrets' else text for key, text in found.get('data', {}).items()}

    def variables(self) -> dict[str, str]:
        known = {'HOME': '/home/app'}
        for source in self.container.get('envFrom', []):
            kind, reference = ('secrets', source['secretRef']) if 'secretRef' in source else ('configmaps', source['configMapRef'])
            with contextlib.suppress(*[KeyError] if reference.get('optional') else []):
                known |= self.read(kind, reference['name'])
        for variable in self.container.get('env', []):
            source = variable.get('valueFrom', {})
            if secret := source.get('secretKeyRef'):
                value = self.read('secrets', secret['name'])[secret['key']]
            elif field := source.get('fieldRef'):
                name = field['fieldPath'].removeprefix('metadata.')
                value = self.meta['labels'].get(name.split("'")[1], '') if "'" in name else self.meta[name]
            else:
                value = expand(variable.get('value', ''), known)
            known[variable['name']] = value
        return known

    def prepare(self, volume: Any) -> Path:
        """Fills a volume, and returns its folder."""
        folder, files = self.folder / volume['name'], {}
        if claim := volume.get('persistentVolumeClaim'):
            folder = WORK / 'volumes' / require(f'{self.space}/persistentvolumeclaims/{claim["claimName"]}')['spec']['volumeName']
        if secret := volume.get('secret'):
            with contextlib.suppress(*[KeyError] if secret.get('optional') else []):
                files = self.read('secrets', secret['secretName'])
        for source in volume.get('projected', {}).get('sources', []):
            if token := source.get('serviceAccountToken'):
                request = {'spec': {'audiences': [token['audience']] if 'audience' in token else [], 'expirationSeconds': 86400}}
                issued = require(f'{self.space}/serviceaccounts/{self.spec["serviceAccountName"]}/token', 'POST', request)
                files[token['path']] = issued['status']['token']
            elif 'configMap' in source:
                files |= self.read('configmaps', source['configMap']['name'])
        folder.mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (folder / name).write_text(text)
        os.chown(folder, 0, self.spec['securityContext']['fsGroup'])
        folder.chmod(0o2775)
        return folder

    def start(self) -> None:
        variables = self.variables()
        volumes = {volume['name']: self.prepare(volume) for volume in self.spec.get('volumes', [])}
        mounts = {path: path for path in ('/usr', '/lib', '/lib64', '/etc', '/proc', '/dev', '/sys') if os.path.exists(path)}
        mounts['/app'] = str(PROGRAMS)
        mounts |= {mount['mountPath']: str(volumes[mount['name']]) for mount in self.container.get('volumeMounts', [])}
        root, user = self.folder / 'root', self.spec['securityContext']['runAsUser']
        script = ''.join(f'mkdir -p {root}{target} && mount --rbind {source} {root}{target} && ' for target, source in mounts.items())
        script += f'exec chroot --userspec={user}:{user} {root} /usr/bin/env -i "$@"'
        command = [f'{name}={value}' for name, value in variables.items()]
        command.append('/app/' + self.container['image'].rsplit('/', 1)[-1].split(':')[0])
        command += [expand(argument, variables) for argument in self.container.get('args', [])]
        with open(f'{self.meta["name"]}.log', 'ab') as log:
            self.process = subprocess.Popen(['ip', 'netns', 'exec', self.id, 'sh', '-c', script, 'sh', *command], stdout=log, stderr=log)
        self.phase = 'Running'

    def port(self, target: str | int) -> int:
        return next((port['containerPort'] for port in self.container.get('ports', []) if port['name'] == target), target)

    def probe(self) -> bool:
        if not (get := self.container.get('readinessProbe', {}).get('httpGet')):
            return True
        try:
            PROBES.open(f'http://{self.address}:{self.port(get["port"])}{get["path"]}', timeout=2).close()
            return True
        except OSError:
            return False

    def advance(self, is_deleted: bool) -> None:
        if self.process and (code := self.process.poll()) is not None:
            self.process, self.next_start = None, time.monotonic() + 3
            if self.spec['restartPolicy'] == 'Never' or (self.spec['restartPolicy'] == 'OnFailure' and code == 0):
                self.phase = 'Failed' if code else 'Succeeded'
        if is_deleted and self.process and not self.is_stopping:
            self.is_stopping = True
            self.process.terminate()
        elif not is_deleted and not self.process and self.phase in ('Pending', 'Running') and time.monotonic() > self.next_start:
            # Like a kubelet, it waits for missing secrets, keys, claims and service accounts.
            with contextlib.suppress(KeyError):
                self.start()
        self.is_ready = self.process is not None and not is_deleted and self.probe()

    def report(self) -> None:
        if self.reported != (self.phase, self.is_ready):
            ready = {'type': 'Ready', 'status': str(self.is_ready), 'lastTransitionTime': time.strftime('%FT%TZ', time.gmtime())}
            call(f'{self.path}/status', 'PATCH', {'status': {'phase': self.phase, 'podIP': self.address, 'conditions': [ready]}})
            self.reported = (self.phase, self.is_ready)


pods: dict[str, Pod] = {}
listeners: set[tuple[str, int]] = set()


def expand(text: str, variables: dict[str, str]) -> str:
    return re.sub(r'\$\$|\$\((\w+)\)', lambda found: variables.get(found[1], found[0]) if found[1] else '$', text)


def relay(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def forward(listener: socket.socket, find_targets: Any) -> None:
    while True:
        client = listener.accept()[0]
        try:
            server = socket.create_connection(random.choice(find_targets()), timeout=2)
        except (IndexError, OSError):
            client.close()
            continue
        server.settimeout(None)
        for ends in ((client, server), (server, client)):
            ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=relay, args=ends, daemon=True).start()


def targets_of(service: Any, port: Any) -> list[tuple[str, int]]:
    if 'selector' not in service['spec']:
        return [(GATEWAY, 6443)]
    return [(pod.address, pod.port(port['targetPort'])) for pod in list(pods.values()) if pod.is_ready
            and pod.meta['namespace'] == service['metadata']['namespace']
            and service['spec']['selector'].items() <= pod.meta['labels'].items()]


def publish(services: list[Any]) -> None:
    """Opens the ports of services, and writes the names of services and pods into the file hosts."""
    lines = ['127.0.0.1 localhost']
    for service in services:
        if (address := service['spec']['clusterIP']) != 'None':
            lines.append(f'{address} {service["metadata"]["name"]}.{service["metadata"]["namespace"]}.svc')
            for port in service['spec']['ports']:
                if port['protocol'] == 'TCP' and (address, port['port']) not in listeners:
                    listeners.add((address, port['port']))
                    arguments = (socket.create_server((address, port['port'])), functools.partial(targets_of, service, port))
                    threading.Thread(target=forward, args=arguments, daemon=True).start()
    lines += [f'{pod.address} {pod.spec["hostname"]}.{pod.spec["subdomain"]}.{pod.meta["namespace"]}.svc'
              for pod in pods.values() if 'subdomain' in pod.spec]

    # The file is mounted, so it must be written in place. Its fixed size keeps readers from seeing it empty.
    with open('/etc/hosts', 'r+') as hosts:
        hosts.write('\n'.join([*lines, '']).ljust(HOSTS_BYTES, '\n'))


def reconcile() -> None:
    listed = {pod['metadata']['uid']: pod for pod in call('pods')['items'] if 'nodeName' in pod['spec']}
    for uid in listed.keys() - pods.keys():
        pods[uid] = Pod(listed[uid])
    for uid, pod in list(pods.items()):
        is_deleted = uid not in listed or 'deletionTimestamp' in listed[uid]['metadata']
        pod.advance(is_deleted)
        if is_deleted and not pod.process:
            if uid in listed:
                call(pod.path, 'DELETE', {'gracePeriodSeconds': 0, 'preconditions': {'uid': uid}})
            run(f'ip link delete {pods.pop(uid).id}')
            run(f'ip netns delete {pod.id}')
        elif uid in listed:
            pod.report()

    # As in a real cluster, DNS learns the address of a pod after its start.
    publish(call('services')['items'])


(WORK / 'hosts').touch()
run(f'mount --bind {WORK}/hosts /etc/hosts')
run('ip route add local 10.78.0.0/24 dev lo')
while True:
    try:
        reconcile()
    except OSError as failure:
        print(failure, flush=True)
    time.sleep(0.5)
